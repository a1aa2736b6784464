import assert from 'node:assert/strict';
import { test } from 'node:test';
import { exampleRun } from '@murmuration/base';
import { deltaLimits, indexDelta } from '@murmuration/delta';
import { parametersOf } from '@murmuration/onnx';
import { pythonFolder } from '@murmuration/trainer';
import { block, genesis, peer, settingOf } from '../../../test/run-setting.ts';
import { temporaryFolder } from '../../../test/temporary-folder.ts';
import { torchPython } from '../../../test/torch-python.ts';
import { type EngineInit, momentCount } from '../src/index.ts';
import { type DataKind, dataKinds, visitsOf } from './neighbours.ts';
import { executionOf, startEngineHere } from './setting.ts';

test("PyTorch weights a small site's second moments and weight decay as the engine does", {
  skip: torchPython.skip,
  timeout: 240_000,
}, async (t) => {
  const kind = dataKinds.arrays as DataKind;
  const folder = temporaryFolder(t);
  await kind.write(folder, visitsOf(32, 'trainer'));
  const model = kind.model({ dropout: 0, normalized: false });
  const moments = { values: momentCount(parametersOf(model), 'adamw'), every: 1 };
  const setting = settingOf(model, { data: kind.data, batch: 8, delta: { ...exampleRun.delta, moments } });
  const run = { ...setting.run, inner: { ...setting.run.inner, weightDecay: 1, decaySamples: 40_000 } };

  /** The norm and the summed second moments of each delta. */
  async function figuresWith(trainer?: EngineInit['trainer']): Promise<number[]> {
    const engine = await startEngineHere(t, { ...setting, run }, { data: [folder], trainer });
    t.after(() => engine.close().catch(() => undefined));
    await engine.open(genesis);
    const figures = [];
    for (let round = 0, base = genesis; round < 3; round++) {
      await engine.train({ steps: 12, round, samples: 2_000 });
      const delta = await engine.encode({ base, baseHeight: round });
      figures.push(
        delta.norm,
        indexDelta(delta.bytes, deltaLimits(run)).moments.reduce((a, b) => a + b),
      );
      const { execution, blobs } = executionOf(base, round + 1, [{ author: peer(1), delta }]);
      base = block(`${round + 1}`);
      await engine.apply(base, execution, blobs, [delta.blob]);
    }
    return figures;
  }

  const expected = await figuresWith();
  const found = await figuresWith({
    command: [torchPython.path, '-m', 'murmuration_trainer'],
    environment: { PYTHONPATH: pythonFolder, OMP_NUM_THREADS: '1' },
  });
  assert.ok(
    expected.every((value, at) => Math.abs((found[at] as number) / value - 1) < 0.01),
    `${found}, not ${expected}`,
  );
});
