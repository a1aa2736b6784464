import assert from 'node:assert/strict';
import { copyFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { runIdOf } from '@murmuration/base';
import { block, createSetting, genesis, peer } from '../../../test/run-setting.ts';
import { temporaryFolder } from '../../../test/temporary-folder.ts';
import { readCheckpoint } from '../src/disk/checkpoint.ts';
import { executionOf, startEngineHere } from './setting.ts';

/** The successor's first checkpoint at a peer that has trained, and at a newcomer. */
async function checkpointsAfter(t, amendment) {
  const [directory, other] = [temporaryFolder(t), temporaryFolder(t)];
  const setting = createSetting();
  const engine = await startEngineHere(t, setting, { directory });
  await engine.open(genesis);
  await engine.train({ steps: 2, round: 0 });
  const delta = await engine.encode({ base: genesis, baseHeight: 0 });
  const { execution, blobs } = executionOf(genesis, 1, [{ author: peer(1), delta }]);
  await engine.apply(block('1'), execution, blobs, [delta.blob]);
  const { path, tensors } = await engine.snapshot();
  const amended = join(other, 'amended');
  copyFileSync(path, amended);
  await engine.train({ steps: 3, round: 1 });
  await engine.close();

  const follows = { run: setting.runId, origin: setting.runId, height: 2, tensors, skipped: 1, ...amendment };
  const run = { ...setting.run, follows };
  async function checkpointIn(folder) {
    const successor = await startEngineHere(
      t,
      { ...setting, run, runId: runIdOf(run) },
      { directory: folder, weights: { amended } },
    );
    const opened = await successor.open(block('amended'));
    assert.deepEqual(
      [opened.head.height, opened.tensors, opened.sent, opened.undoable],
      [2, tensors, [], []],
    );
    await successor.close();
    const { state, lengths, arrays, close } = readCheckpoint(folder, runIdOf(run));
    t.after(close);
    return { ...state, arrays: lengths.map(() => Buffer.from(arrays.take())) };
  }
  const [moved, fresh] = [await checkpointIn(directory), await checkpointIn(other)];
  assert.deepEqual(
    [moved.counters.step, moved.counters.stepsWithoutNoise, moved.counters.stepsSinceEncode],
    [5, 5, 0],
  );
  return moved.arrays.map((array, index) => array.equals(fresh.arrays[index]));
}

test("R606: an amendment keeps AdamW's moments, and nothing unsent", async (t) => {
  assert.deepEqual(await checkpointsAfter(t, {}), [false, false, true, true, true]);
});

test('R606: a roll-back or a missed amendment leaves no trace of earlier training', async (t) => {
  for (const amendment of [{ back: 1 }, { run: block('missed') }])
    assert.deepEqual(await checkpointsAfter(t, amendment), [true, true, true, true, true]);
});
