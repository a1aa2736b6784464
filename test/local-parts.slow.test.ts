/** Peers train one trunk, each beside a part of its own. */
import assert from 'node:assert/strict';
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createPeer, pathModel } from '@murmuration/peer';
import { evaluate, openCommonModel } from '@murmuration/run';
import { collectEvents, createTinyRun, loopback } from '../packages/peer/test/tiny-run.ts';
import { seed } from './seed.ts';
import { virtualTest } from './virtual-test.ts';

virtualTest('deltas carry the trunk alone, and each peer uses it with its own part', async (t) => {
  const model = pathModel({ context: 32, width: 32, layers: 1, heads: 2, partShare: 0.6, seed: 'test' });
  const tiny = await createTinyRun({ founders: 2, model, rounds: 4, steps: 4, seed });
  t.after(tiny.remove);
  const other = join(tiny.directory, 'other.txt');
  writeFileSync(
    other,
    Array.from({ length: 400 }, (_, line) => `ZEILE ${line} STEHT VOR ${line + 1}`).join('\n'),
  );
  const config = (index: number, data: string) => ({
    ...loopback,
    directory: tiny.store(index),
    data: [data],
  });
  const events = [collectEvents(), collectEvents()];
  const first = await createPeer({ config: config(0, tiny.text) }, events[0]);
  const second = await createPeer(
    { config: { ...config(1, other), bootstrap: first.addresses() } },
    events[1],
  );
  await Promise.all(events.map(({ until }) => until('ended')));
  await Promise.all([first.stop(), second.stop()]);

  const { localFrom, parameters: initial } = model;
  const paths = [];
  for (const index of [0, 1]) {
    const common = await openCommonModel(tiny.store(index));
    const { parameters, height } = common.newest();
    const { parameters: theta } = common.stored.stateAt(height);
    common.close();
    assert.deepEqual(theta.subarray(localFrom), initial.subarray(localFrom), 'no delta has touched the part');
    assert.notDeepEqual(theta.subarray(0, localFrom), initial.subarray(0, localFrom));
    paths.push(parameters);
  }
  assert.deepEqual(paths[0].subarray(0, localFrom), paths[1].subarray(0, localFrom));
  const lossAt = async (index: number) =>
    (await evaluate({ directory: tiny.store(index), data: [other], part: 'all' }))[0].loss;
  assert.notDeepEqual(paths[0].subarray(localFrom), paths[1].subarray(localFrom));
  assert.ok((await lossAt(1)) < (await lossAt(0)));

  rmSync(join(tiny.store(0), 'engine'), { recursive: true });
  await assert.rejects(lossAt(0), /own part is in its checkpoint/);
  const lost = await openCommonModel(tiny.store(0));
  t.after(() => lost.close());
  assert.throws(() => lost.newest(), /own part is in its checkpoint/);
});
