import assert from 'node:assert/strict';
import { textModel } from '@murmuration/peer';
import { exclude } from '@murmuration/run';
import { volunteerParts } from '../packages/cli/src/words/pool-in-words.ts';
import { PoolHost } from '../packages/session/src/pool/host.ts';
import { amendableRun } from './amend/amended-run.ts';
import { until } from './until.ts';
import { virtualTest } from './virtual-test.ts';

virtualTest('an eviction is logged and explained, expires, and can be lifted for good', async (t) => {
  const served = t.mock.method(PoolHost.prototype, 'serve');
  const model = textModel({ context: 8, width: 8, layers: 1, heads: 1 });
  const { start } = await amendableRun(t, { pools: { roundMs: 500 }, rounds: 1000, steps: 1, model });
  const host = await start(0, {}, { pool: 1 });
  const { peer } = await start(1, host.link);
  const own = () => peer.status().volunteer;
  const evictions = () => host.events.filter(({ kind }) => kind === 'evicted');
  const evict = (reason = 'harmful') => served.mock.calls.at(-1).this.evict(peer.id, reason);
  async function contributes() {
    const before = own()?.mergedDeltas ?? 0;
    await until(
      'its work is merged',
      () => own()?.state === 'placed' && own().mergedDeltas > before,
      600_000,
    );
  }
  await contributes();
  evict();
  await until('it knows why', () => own().evicted);
  const [first] = evictions();
  assert.equal(first.peer, peer.id);
  assert.match(volunteerParts(own()).join(), new RegExp(`evicted.* round ${first.until}.*validation loss`));
  await contributes();
  assert.ok(host.peer.status().round > first.until);

  evict();
  await until('it is out again', () => own().evicted);
  assert.ok((await exclude({ directory: host.directory, peer: peer.id, readmit: true })).wasEvicted);
  await contributes();
  assert.ok(host.peer.status().round < evictions()[1].until);
  evict();
  assert.equal(evictions().length, 2);
  evict('malformed');
  await until('an invalid delta still evicts', () => own().evicted?.reason === 'malformed');
});
