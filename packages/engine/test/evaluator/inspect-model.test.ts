import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { createRandom } from '@murmuration/base';
import {
  createGraphBuilder,
  float32Tensor,
  frozenValues,
  initializeParameters,
  int,
  type Model,
  parametersKey,
  parametersOf,
  prepareTraining,
} from '@murmuration/graph';
import { bytesOf, npyFile } from '../../../../test/npy-files.ts';
import { temporaryFolder } from '../../../../test/temporary-folder.ts';
import { classifier } from '../../../../test/tiny-classifier.ts';
import { inspectModel } from '../../src/evaluator/inspect-model.ts';

const options = { sizes: { batch: 4, context: 4, named: {} }, threads: 1 };

test('inspectModel finds right gradients on made-up samples', async () => {
  const model = classifier();
  const parameters = initializeParameters(parametersOf(model), 'seed');
  const found = await inspectModel({ model, parameters, frozen: frozenValues() }, options);
  assert.ok(Number.isFinite(found.loss));
  assert.ok(found.gradients.length > 0);
  assert.ok(found.gradients.every(({ verdict }) => verdict === 'agrees'));
  assert.ok(found.memory.vectors >= 6 * 4 * parameters.length);
});

test('inspectModel says which gradients it had no time for', async () => {
  const model = classifier();
  const parameters = initializeParameters(parametersOf(model), 'seed');
  const inspected = { model, parameters, frozen: frozenValues() };
  const found = await inspectModel(inspected, { ...options, checkMs: 0 });
  assert.ok(Number.isFinite(found.loss));
  assert.deepEqual(found.gradients, []);
  assert.deepEqual(
    found.unchecked,
    parametersOf(model).map(({ name }) => name),
  );
});

test('inspectModel sees the gradients of both matrices of an adapter, of which one begins with zeros', async () => {
  const builder = createGraphBuilder('adapted');
  builder.input('x', 'float32', ['n', 4]);
  builder.initializer(float32Tensor('weight', [1, 2, 3, 4, 5, 6, 7, 8], [4, 2]));
  const y = builder.node('Tanh', [builder.node('MatMul', ['x', 'weight'])]);
  builder.output(builder.node('ReduceMean', [y], { keepdims: int(0) }), 'float32', []);
  const prepared = prepareTraining(builder.model(), {
    loss: { kind: 'output' },
    trains: { kind: 'lora', rank: 2, targets: ['weight'] },
  });
  const { gradients } = await inspectModel(prepared, options);
  assert.deepEqual(
    gradients.map(({ parameter, verdict }) => [parameter, verdict]),
    [
      ['lora.weight.a', 'agrees'],
      ['lora.weight.b', 'agrees'],
    ],
  );
});

test('inspectModel refuses inputs that no memory holds', async () => {
  const model = classifier({ rows: 2 ** 40 });
  const inspected = { model, parameters: new Float32Array(), frozen: frozenValues() };
  await assert.rejects(inspectModel(inspected, options), { code: 'too-much-memory' });
});

test('inspectModel refuses parameters that no memory holds', async () => {
  for (const size of [2 ** 20, 2 ** 26]) {
    const builder = createGraphBuilder('absurd');
    const weight = builder.input('weight', 'float32', [size, size]);
    builder.node('ReduceSum', [weight], {}, 'loss');
    builder.output('loss', 'float32');
    const initial = { kind: 'constant', value: 0 };
    const declarations = [{ name: 'weight', shape: [size, size], initial, decays: true }];
    const model = builder.model({ [parametersKey]: JSON.stringify(declarations) });
    const inspected = { model, parameters: new Float32Array(), frozen: frozenValues() };
    await assert.rejects(inspectModel(inspected, options), { code: 'too-many-parameters' });
  }
});

/** Looks up words of which lengths count, both inputs as a tagger has them; scores of two classes at each place. */
function tagger(): Model {
  const builder = createGraphBuilder('tagger');
  const random = createRandom('tagger');
  const weight = (name: string, shape: readonly number[]): string => {
    const length = shape.reduce((product, size) => product * size, 1);
    const values = Array.from({ length }, () => 2 * random.unit() - 1);
    return builder.initializer(float32Tensor(name, values, shape));
  };
  builder.input('words', 'int64', ['n', 'time']);
  builder.input('lengths', 'int64', ['n']);
  const rows = builder.node('Gather', [weight('table', [50, 3]), 'words']);
  const sequence = builder.node('Transpose', [rows], { perm: { kind: 'ints', value: [1, 0, 2] } });
  const lengths = builder.node('Cast', ['lengths'], { to: int(6) });
  const gates = [sequence, weight('w', [1, 12, 3]), weight('r', [1, 12, 4]), weight('b', [1, 24]), lengths];
  const hidden = builder.node('GRU', gates, { hidden_size: int(4), linear_before_reset: int(1) });
  const flat = builder.node('Squeeze', [hidden, builder.int64s([1])]);
  const back = builder.node('Transpose', [flat], { perm: { kind: 'ints', value: [1, 0, 2] } });
  builder.output(builder.node('MatMul', [back, weight('out', [4, 2])]), 'float32', ['n', 'time', 2]);
  return builder.model();
}

const tagging = { loss: { kind: 'cross-entropy' }, trains: { kind: 'all' } } as const;

test('inspectModel makes integers up in the range that the graph shows', async () => {
  const { gradients } = await inspectModel(prepareTraining(tagger(), tagging), options);
  assert.deepEqual(
    gradients.map(({ parameter, verdict }) => [parameter, verdict]),
    ['table', 'w', 'r', 'b', 'out'].map((name) => [name, 'agrees']),
  );
});

test('inspectModel takes samples from files', async (t) => {
  const folder = temporaryFolder(t);
  const zeros = (shape: readonly number[]): Buffer => {
    const length = shape.reduce((product, size) => product * size, 1);
    return npyFile('<i8', shape, bytesOf(new BigInt64Array(length)));
  };
  writeFileSync(join(folder, 'words.npy'), zeros([40, 6]));
  writeFileSync(join(folder, 'targets.npy'), zeros([40, 6]));
  writeFileSync(join(folder, 'lengths.npy'), zeros([40]));
  const prepared = prepareTraining(tagger(), tagging);
  const { gradients } = await inspectModel(prepared, { ...options, data: [folder], dataKind: 'arrays' });
  const verdicts = new Map(gradients.map(({ parameter, verdict }) => [parameter, verdict]));
  assert.equal(verdicts.get('w'), 'no-gradient');
  const missing = { ...options, data: [join(folder, 'nowhere')], dataKind: 'arrays' } as const;
  await assert.rejects(inspectModel(prepared, missing), { code: 'bad-data-path' });
});
