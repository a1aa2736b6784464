import assert from 'node:assert/strict';
import { test } from 'node:test';
import { evaluate, train } from '@murmuration/run';
import { initialLoss, kinds, writeInputs } from './kinds.ts';
import { enterFolder, peerOptions } from './local-peer.ts';

for (const [name, kind] of Object.entries(kinds))
  test(`train lowers the test loss of ${name}`, async (t) => {
    const folder = enterFolder(t);
    await writeInputs(folder, kind);
    const enough = new AbortController();
    const { peer } = await train({
      ...peerOptions,
      ...kind.job,
      ...kind.quick,
      data: ['train'],
      signal: enough.signal,
      onEvent: ({ kind, round }) =>
        (kind === 'converged' || (kind === 'certified' && round >= 30)) && enough.abort(),
    });
    await peer.finished;
    const before = await initialLoss(folder);
    const [{ loss }] = await evaluate({ directory: 'peer', data: ['test'] });
    t.diagnostic(`the loss went from ${before} to ${loss}`);
    assert.ok(loss < 0.8 * before, `the loss went only from ${before} to ${loss}`);
  });
