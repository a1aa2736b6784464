import assert from 'node:assert/strict';
import { test } from 'node:test';
import { measureRealCrowd } from '../../scripts/bench/crowd/real.ts';

test('real volunteers outlive the only host that their link names, and compute equal roots', async () => {
  const crowd = await measureRealCrowd({ volunteers: 6, rounds: 12, roundMs: 3_000 });
  assert.partialDeepStrictEqual(crowd, {
    realVolunteers: 6,
    equalRoots: true,
    mergedAfterKill: 6,
    countedAsPeers: 0,
  });
  assert.ok(crowd.neighborPercent > 0);
});
