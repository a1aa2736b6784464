import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { exampleRun } from '@murmuration/base';
import { gpt, parametersOf } from '@murmuration/onnx';
import { pythonFolder } from '@murmuration/trainer';
import type { TrainingTrouble } from '@murmuration/training';
import { block, createSetting, genesis, peer } from '../../../test/run-setting.ts';
import { temporaryFolder } from '../../../test/temporary-folder.ts';
import { torchPython } from '../../../test/torch-python.ts';
import { momentCount } from '../src/index.ts';
import { executionOf, french, startEngineHere } from './setting.ts';

const trainer = {
  command: [torchPython.path, '-m', 'murmuration_trainer'],
  environment: { PYTHONPATH: pythonFolder, OMP_NUM_THREADS: '1' },
};

test('PyTorch learns a text as the engine does, and their deltas, second moments and scores agree', {
  skip: torchPython.skip,
  timeout: 240_000,
}, async (t) => {
  const model = { vocabulary: 260, context: 32, width: 32, layers: 2, heads: 2 };
  const values = momentCount(parametersOf(gpt(model)), 'adamw');
  const setting = createSetting({
    model,
    run: { delta: { ...exampleRun.delta, blobBytesMax: 65_536, moments: { values, every: 4 } } },
  });
  const troubles: TrainingTrouble[] = [];
  const tell = (trouble: TrainingTrouble): void => void troubles.push(trouble);
  const own = await startEngineHere(t, setting);
  const directory = join(temporaryFolder(t), 'peer');
  const torch = await startEngineHere(
    t,
    setting,
    { self: peer(2), data: [french], directory, trainer },
    tell,
  );
  t.after(() => torch.close().catch(() => undefined));
  const engines = [own, torch] as const;
  let parent = genesis;
  for (let height = 1; height <= 3; height++) {
    const from = { base: parent, baseHeight: height - 1 };
    const deltas = [];
    const losses = [];
    for (const engine of engines) {
      if (height === 1) await engine.open(genesis);
      losses.push((await engine.train({ steps: 30, round: height })).loss);
      deltas.push(await engine.encode(from));
    }
    const [one, two] = deltas;
    const [expected = 0, got = 0] = losses;
    assert.ok(one && two && one.tokens === two.tokens);
    assert.ok(Math.abs(got - expected) < 0.06 * expected, `round ${height}: ${losses}`);
    assert.ok(
      Math.abs(two.norm - one.norm) < 0.15 * one.norm,
      `round ${height}: ${one.norm} and ${two.norm}`,
    );
    const { execution, blobs } = executionOf(parent, height, [
      { author: peer(1), delta: one },
      { author: peer(2), delta: two },
    ]);
    const name = block(`${height}`);
    const states = await Promise.all(engines.map((engine) => engine.execute(execution, blobs)));
    assert.equal(states[0], states[1]);
    await own.apply(name, execution, blobs, [one.blob]);
    await torch.apply(name, execution, blobs, [two.blob]);
    const scored = [one, two].map((delta, index) => ({ ...delta, author: peer(index + 1), height }));
    const [left = [], right = []] = [
      await own.scoreDeltas(scored, blobs),
      await torch.scoreDeltas(scored, blobs),
    ];
    for (const [index, score] of left.entries())
      assert.ok(Math.abs((right[index] ?? 0) - score) < 0.35 * Math.abs(score) + 1, `${left} and ${right}`);
    parent = name;
  }
  assert.deepEqual(troubles, []);
});
