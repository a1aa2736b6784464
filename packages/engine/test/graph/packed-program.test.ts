import assert from 'node:assert/strict';
import { test } from 'node:test';
import { gpt, writeModel } from '@murmuration/onnx';
import fc from 'fast-check';
import { readFixture } from '../../../../test/tiny-checkpoints.ts';
import { packedModelOf } from '../../src/graph/packed-model.ts';
import { createPackedLoss, createPackedTraining } from '../../src/graph/packed-program.ts';
import { createTrainingProgram } from '../../src/graph/program.ts';
import { readRunModel } from '../../src/graph/run-model.ts';
import { settingOf } from '../setting.ts';
import { differenceOf, fillRows, openModel, rowsOf } from './open-model.ts';

const lora = { kind: 'lora', rank: 2 } as const;
const architectures = [
  'llama',
  'llama-dynamic',
  'mistral',
  'qwen3',
  'gemma2',
  'gemma3',
  'phi3',
  'gpt2',
  'gpt_neox',
  'olmo2',
];
const cases = [
  ...architectures.map((name) => ({ name, what: 'adapters', request: { trains: lora } })),
  { name: 'gpt2', what: 'all weights', request: { trains: { kind: 'all' } } },
  { name: 'llama', what: 'some weights', request: { trains: { kind: 'pattern', patterns: ['*q_proj*'] } } },
  { name: 'qwen2', what: 'label smoothing', request: { trains: lora, labelSmoothing: 0.2 } },
] as const;
/** More tokens than one pass takes. */
const size = { batch: 16, context: 60 };

for (const { name, what, request } of cases)
  test(`createPackedTraining gives the loss and gradient of padded rows: ${name}, ${what}`, async () => {
    const init = openModel(readFixture(name).checkpoint, request, size);
    const [expected, gradient] = [init.parameters.slice(), init.parameters.slice()];
    const padded = await createTrainingProgram({ ...init, gradient: expected, provider: 'cpu' });
    const packed = await createPackedTraining({ ...init, gradient });
    const forward = await createPackedLoss(init);
    const property = fc.asyncProperty(rowsOf(size), async (rows) => {
      for (const { inputs } of [padded, packed]) fillRows(inputs, rows);
      const loss = await padded.run(0);
      const [measured = Number.NaN] = await forward.run(init.parameters, packed.inputs);
      for (const got of [await packed.run(0), measured])
        assert.ok(Math.abs(got - loss) <= 1e-5 * loss, `expected the loss ${loss}, got ${got}`);
      const difference = differenceOf(gradient, expected);
      assert.ok(difference < 1e-4, `the gradient differs by ${difference}`);
    });
    const nothingLearned = Array.from({ length: size.batch }, () => []);
    await fc.assert(property, { seed: 1, numRuns: 6, examples: [[nothingLearned]], endOnFailure: true });
  });

test('packedModelOf returns nothing for a model that is no open checkpoint', () => {
  const model = gpt({ vocabulary: 260, context: 32, width: 32, layers: 1, heads: 2 });
  assert.equal(packedModelOf(readRunModel(writeModel(model), settingOf(model).run), 32), undefined);
});
