import assert from 'node:assert/strict';
import { test } from 'node:test';
import { gpt, writeModel } from '@murmuration/graph';
import { fc } from '../../../../test/properties.ts';
import { settingOf } from '../../../../test/run-setting.ts';
import { readFixture } from '../../../../test/tiny-checkpoints.ts';
import { packedModelOf } from '../../src/graph/packed-model.ts';
import { createPackedLoss, createPackedTraining } from '../../src/graph/packed-program.ts';
import { createTrainingProgram } from '../../src/graph/program.ts';
import { readRunModel } from '../../src/graph/run-model.ts';
import { architectures, differenceOf, fillRows, openModel, type Row, rowsOf, widened } from './open-model.ts';

const lora = { kind: 'lora', rank: 2 } as const;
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
    const property = fc.property(rowsOf(size), async (rows) => {
      for (const { inputs } of [padded, packed]) fillRows(inputs, rows);
      const loss = await padded.run(0);
      const [measured = Number.NaN] = await forward.run(init.parameters, packed.inputs);
      for (const got of [await packed.run(0), measured])
        assert.ok(Math.abs(got - loss) <= 1e-5 * loss, `expected the loss ${loss}, got ${got}`);
      const difference = differenceOf(gradient, expected);
      assert.ok(difference < 1e-4, `the gradient differs by ${difference}`);
    });
    const nothingLearned = Array.from({ length: size.batch }, () => []);
    await fc.assert(property, { numRuns: 6, examples: [[nothingLearned]], endOnFailure: true });
  });

/** Both programs on the same rows: how far apart losses and gradients are, as shares. */
async function compared(init: ReturnType<typeof openModel>, rows: readonly Row[]) {
  const [expected, gradient] = [init.parameters.slice(), init.parameters.slice()];
  const padded = await createTrainingProgram({ ...init, gradient: expected, provider: 'cpu' });
  const packed = await createPackedTraining({ ...init, gradient });
  for (const { inputs } of [padded, packed]) fillRows(inputs, rows);
  const loss = Math.abs((await packed.run(0)) / (await padded.run(0)) - 1);
  return { loss, gradient: differenceOf(gradient, expected) };
}

const rowOf = (length: number): Row =>
  Array.from({ length }, (_, index) => [(index * index + length) % 41, (7 * index) % 41]);

test('createPackedTraining weighs long full rows and packed ones by their targets', async () => {
  const init = openModel(readFixture('llama').checkpoint, { trains: lora }, { batch: 4, context: 300 });
  const { loss, gradient } = await compared(init, [300, 20, 260, 70].map(rowOf));
  assert.ok(loss < 1e-5 && gradient < 1e-4, `the loss differs by ${loss}, the gradient by ${gradient}`);
});

test('createPackedTraining gives the same with activation checkpointing, and refuses too little memory', async () => {
  const init = openModel(readFixture('gemma3').checkpoint, { trains: lora }, { batch: 3, context: 50 });
  const rows = [50, 20, 7].map(rowOf);
  const { gradient } = await compared({ ...init, checkpointActivations: true }, rows);
  assert.ok(gradient < 1e-4, `the gradient differs by ${gradient}`);
  await assert.rejects(
    createPackedTraining({ ...init, gradient: init.parameters.slice(), stepBytesMax: 1e5 }),
    { code: 'too-much-memory' },
  );
});

for (const [name, frozenBits, context] of [
  ['llama', 8, 300],
  ['llama', 4, 40],
  ['gpt2', 8, 40],
] as const)
  test(`createPackedTraining is close to float32 with integer products: ${name}, ${frozenBits} bits`, async () => {
    const init = openModel(widened(name), { trains: lora, frozenBits }, { batch: 2, context });
    const rows = [context, 9].map(rowOf);
    const { loss, gradient } = await compared({ ...init, integerBytesMax: 1e6 }, rows);
    assert.ok(loss < 2e-3, `the loss differs by ${loss}`);
    assert.ok(gradient > 1e-4 && gradient < 0.04, `the gradient differs by ${gradient}`);
    assert.ok((await compared({ ...init, integerBytesMax: 1_000 }, rows)).gradient < 1e-4);
  });

test('packedModelOf returns nothing for a model that is no open checkpoint', () => {
  const model = gpt({ vocabulary: 260, context: 32, width: 32, layers: 1, heads: 2 });
  assert.equal(packedModelOf(readRunModel(writeModel(model), settingOf(model).run), 32), undefined);
});
