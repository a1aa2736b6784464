import assert from 'node:assert/strict';
import { test } from 'node:test';
import { diagnose, openSent, proveShare, readSent } from '@murmuration/run';
import { amendableRun } from './amend/amended-run.ts';
import { until } from './until.ts';

test('sent, doctor and prove know of volunteers, though the ledger does not', async (t) => {
  const { start } = await amendableRun(t, { pools: { roundMs: 500 } });
  const host = await start(0, {}, { pool: 1 });
  const { peer, directory } = await start(1, host.link);
  await until('its work is merged', () => peer.status().volunteer?.mergedDeltas > 2);

  const [first, second] = readSent({ directory }).lines.filter(({ kind }) => kind === 'delta');
  assert.deepEqual(first.to, [host.peer.id]);
  assert.ok(first.round > 0 && second.round > first.round && second.round <= peer.status().round);
  assert.equal((await openSent(directory, second.name)).name, second.name);

  await until('the doctor counts it', async () => {
    const { others } = (await diagnose({ directory: host.directory, mdns: false })).network;
    return others.verdict === 'good' && others.connected === 1;
  });
  await assert.rejects(proveShare({ directory: host.directory, peer: peer.id }), /proves its own work/);
});
