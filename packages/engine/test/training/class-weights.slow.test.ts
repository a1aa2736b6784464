import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import {
  attachLoss,
  createGraphBuilder,
  type Model,
  parametersKey,
  withClassWeights,
} from '@murmuration/graph';
import { secretRandomness } from '@murmuration/training';
import { bytesOf, npyFile } from '../../../../test/npy-files.ts';
import { genesis, settingOf } from '../../../../test/run-setting.ts';
import { temporaryFolder } from '../../../../test/temporary-folder.ts';
import { startEngineHere } from '../setting.ts';

/** Its logits are `x` plus a bias. */
function biasModel(): Model {
  const forward = createGraphBuilder('bias');
  const inputs = [forward.input('x', 'float32', ['n', 2]), forward.input('bias', 'float32', [2])];
  forward.output(forward.node('Add', inputs, {}, 'scores'), 'float32', ['n', 2]);
  const bias = { name: 'bias', shape: [2], initial: { kind: 'constant', value: 0 }, decays: false };
  const { model, loss } = attachLoss(forward.model({ [parametersKey]: JSON.stringify([bias]) }), {
    kind: 'cross-entropy',
  });
  const graph = createGraphBuilder('bias', model);
  graph.output(graph.node('Identity', [loss], {}, 'loss'), 'float32', []);
  return graph.model();
}

/** 200 nearly equal samples, of which every `period`-th is of class 1. */
function samples(t: TestContext, period: number): string {
  const folder = temporaryFolder(t);
  const x = Float32Array.from({ length: 400 }, (_, at) => at * 1e-7);
  const targets = Int32Array.from({ length: 200 }, (_, row) => Number(row % period === 0));
  writeFileSync(join(folder, 'x.npy'), npyFile('<f4', [200, 2], bytesOf(x)));
  writeFileSync(join(folder, 'targets.npy'), npyFile('<i4', [200], bytesOf(targets)));
  return folder;
}

test('a class weight decides for the rare class, also when each gradient is clipped', async (t) => {
  const noiseless = {
    ...secretRandomness,
    addNoise: () => undefined,
    drawLot: ({ count }: { readonly count: number }) => [...Array(count).keys()],
  };
  for (const isPrivate of [false, true])
    for (const weight of [2, 100]) {
      const setting = settingOf(withClassWeights(biasModel(), [1, weight]), {
        data: { kind: 'arrays' },
        batch: 64,
      });
      const privacy = { guarantee: { epsilon: 8, delta: 1e-4, unit: 'row' }, ledger: temporaryFolder(t) };
      const init = { data: [samples(t, 10)], ...(isPrivate && { privacy }) };
      const engine = await startEngineHere(t, setting, init, undefined, noiseless);
      await engine.open(genesis);
      await engine.train({ steps: 5, round: 20 });
      const { loss, classification } = await engine.evaluate({ parameters: 'local', data: [samples(t, 1)] });
      assert.equal(classification?.accuracy, weight === 100 ? 1 : 0);
      const probability = Math.exp(-loss / weight);
      assert.ok(
        weight === 100 ? probability > 0.501 : probability < 0.499,
        `${[isPrivate, weight, probability]}`,
      );
    }
});

test('the loss of a private step is a mean, also where its class factors add up to less than 1', async (t) => {
  const setting = settingOf(withClassWeights(biasModel(), [100, 1]), { data: { kind: 'arrays' }, batch: 8 });
  const privacy = { guarantee: { epsilon: 8, delta: 1e-4, unit: 'row' }, ledger: temporaryFolder(t) };
  const randomness = { ...secretRandomness, drawLot: () => [...Array(10).keys()] };
  const engine = await startEngineHere(t, setting, { data: [samples(t, 1)], privacy }, undefined, randomness);
  await engine.open(genesis);
  const { loss } = await engine.train({ steps: 1, round: 0 });
  assert.ok(Math.abs(loss - Math.LN2) < 1e-5, `${loss}`);
});
