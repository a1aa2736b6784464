import assert from 'node:assert/strict';
import { test } from 'node:test';
import { encodeCbor, type PeerId } from '@murmuration/base';
import { poolSurveyMs } from '../src/defaults.ts';
import { PoolSurvey } from '../src/pool/pool-survey.ts';

test("PoolSurvey asks now and then, and keeps only a silent host's merged work", async () => {
  const [survey, host] = [new PoolSurvey(), 'host' as PeerId];
  const summary = { places: 4, volunteers: 4, queued: 1, mergedDeltas: 2, mergedTokens: 9 };
  const silent = { askPool: () => Promise.reject(new Error('offline')) };
  await survey.look(
    [host],
    { askPool: async () => encodeCbor({ kind: 'summary', members: [], ...summary }) },
    0,
  );
  await survey.look([host], silent, 1);
  assert.deepEqual(survey.pools, [{ host, ...summary }]);
  await survey.look([host], silent, poolSurveyMs);
  assert.deepEqual(survey.pools, [{ host, ...summary, places: 0, volunteers: 0, queued: 0 }]);
});
