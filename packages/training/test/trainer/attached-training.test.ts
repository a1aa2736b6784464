import assert from 'node:assert/strict';
import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { removeTree } from '@murmuration/system';
import { jobPollMs } from '../../src/defaults.ts';
import { AttachedTraining, openJobFolder } from '../../src/trainer/attached-training.ts';

test('a job is asked for its change unless a delta on the head is pending', async (t) => {
  t.mock.timers.enable({ apis: ['setInterval'] });
  const directory = mkdtempSync(join(tmpdir(), 'murmuration-jobs-'));
  const folder = openJobFolder(join(directory, 'jobs'), 'peer', {
    model: { metadata: {} },
    layout: { slots: [] },
  });
  const offer = t.mock.method(folder, 'offer');
  const head = { local: new Float32Array(), position: { height: 3 }, sent: [] };
  const schedule = { serve: (call) => call() };
  const training = new AttachedTraining({ folder, head, schedule, run: { round: { steps: 5 } }, tell() {} });
  t.after(() => {
    training.close();
    removeTree(directory);
  });
  await training.plan().slice();
  function stepsWanted(baseHeights) {
    head.sent = baseHeights.map((baseHeight) => ({ delta: { baseHeight } }));
    t.mock.timers.tick(jobPollMs);
    return offer.mock.calls.at(-1).arguments[1];
  }
  // The delta on height 2 has missed its block, and the others wait for one on height 3.
  assert.deepEqual([[], [3], [2], [2, 3]].map(stepsWanted), [5, 0, 5, 0]);
});
