import assert from 'node:assert/strict';
import { test } from 'node:test';
import { allNodes, type Model, readModel, type Tensor } from '@murmuration/graph';
import { AutodiffError } from '../../../src/autodiff/errors.ts';
import { differentiateByUnit } from '../../../src/index.ts';
import { attachSquareLosses, weightingName } from '../models/compare.ts';
import {
  caseFolders,
  exportsOf,
  type FixtureFile,
  readCase,
  readOnnx,
  readReference,
} from '../models/fixture.ts';
import { assertByUnit, withOneSample } from './by-hand.ts';

const folders = caseFolders(new URL('../models/fixtures/exported/', import.meta.url));

/** Steps through time, and writing at places that indices name with all axes. */
const refusedOperators: ReadonlySet<string> = new Set(['LSTM', 'GRU', 'RNN', 'Loop', 'Scan', 'ScatterND']);

/** Masks that the graph draws itself, and batches that are normalized together. */
const isRefused = (model: Model, file: string): boolean =>
  allNodes(model).some(
    ({ operator, inputs, outputs }) =>
      refusedOperators.has(operator) ||
      (operator === 'BatchNormalization' && outputs.length > 1) ||
      (operator === 'Dropout' && (inputs[2] ?? '') !== '' && file.includes('train')),
  );

function samplesOf(entry: FixtureFile, tensors: ReadonlyMap<string, Tensor>): Record<string, Tensor> {
  const names = entry.inputs.map((name) => [name, `input/${name}`]);
  if (entry.square) names.push([weightingName(0), 'weighting']);
  return Object.fromEntries(names.map(([name = '', tensor = '']) => [name, tensors.get(tensor) as Tensor]));
}

for (const [index, folder] of folders.entries()) {
  const found = readCase(folder);
  for (const entry of exportsOf(found, index)) {
    const read = readModel(readOnnx(folder, entry.file));
    const refused = isRefused(read, entry.file);
    const name = `${found.case} as ${entry.file.replace(/\.onnx\.gz$/, '')}`;
    test(`differentiateByUnit ${refused ? 'refuses' : 'clips each sample of'} ${name}`, async () => {
      const { model, loss } = entry.loss
        ? { model: read, loss: entry.loss.output }
        : attachSquareLosses(read, [entry.logits.output]);
      const samples = samplesOf(entry, readReference(folder));
      const request = { loss, parameters: Object.keys(entry.gradients), clipNorm: 0.1 };
      const batch = Object.values(samples)[0]?.shape[0] ?? 0;
      if (!refused) {
        const counts = Array.from({ length: batch }, (_, unit) => (unit === 1 ? 0 : 1));
        await assertByUnit({ ...request, model, weights: {}, samples, counts });
        return;
      }
      assert.throws(
        () => differentiateByUnit(withOneSample(model, samples), { ...request, batch }),
        (error) => error instanceof AutodiffError && error.code === 'not-by-unit',
      );
    });
  }
}
