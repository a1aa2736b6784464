import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createRandom } from '@murmuration/base';
import { createGraphBuilder, int, type Model, type Tensor } from '@murmuration/graph';
import { parameterKinds } from '../../src/autodiff/parameter-kinds.ts';
import { type RunModel, sampleDirections } from '../../src/index.ts';
import { runModel, tensor } from './run-model.ts';

const layers = ['a', 'b', 'c', 'd'];
const weights = layers.map((layer) => `${layer}.weight`);
const biases = layers.map((layer) => `${layer}.bias`);
const parameters = [...weights, ...biases, 'last'];

/** Four layers of one kind, and a last one. */
function layered(): { readonly model: Model; readonly feeds: Record<string, Tensor> } {
  const builder = createGraphBuilder('layered');
  const feeds: Record<string, Tensor> = {};
  const input = (name: string, shape: readonly number[]): string => {
    const random = createRandom(name);
    const length = shape.reduce((product, size) => product * size, 1);
    feeds[name] = tensor(
      shape,
      Array.from({ length }, () => 2 * random.unit() - 1),
    );
    return builder.input(name, 'float32', shape);
  };
  let value = input('x', [3, 4]);
  for (const layer of layers) {
    const product = builder.node('MatMul', [value, input(`${layer}.weight`, [4, 4])]);
    value = builder.node('Tanh', [builder.node('Add', [product, input(`${layer}.bias`, [4])])]);
  }
  const scores = builder.node('MatMul', [value, input('last', [4, 2])]);
  builder.node('ReduceMean', [builder.node('Mul', [scores, scores])], { keepdims: int(0) }, 'loss');
  builder.output('loss', 'float32', []);
  return { model: builder.model(), feeds };
}

const { model, feeds } = layered();

/** Samples for so many runs, with some gradients so many times too large; counts the runs that gave gradients. */
async function sample(runs: number, wrong: Readonly<Record<string, number>> = {}) {
  let left = runs;
  let withGradients = 0;
  const progress: number[] = [];
  const run: RunModel = async (each, given) => {
    const outputs = await runModel(each, given);
    if (Object.keys(outputs).length > 1) withGradients++;
    const scaled = Object.entries(outputs).map(([name, values]): [string, typeof values] => {
      const factor = wrong[name.replace('gradient:', '')] ?? 1;
      return [name, values.map((value) => factor * value)];
    });
    return Object.fromEntries(scaled);
  };
  const found = await sampleDirections(model, feeds, {
    loss: 'loss',
    parameters,
    run,
    mayRun: () => left-- > 0,
    onProgress: (checked) => progress.push(checked),
  });
  return { ...found, withGradients, progress };
}

test('parameterKinds tells what is used in the same way', () => {
  const kinds = parameterKinds(model, feeds, parameters);
  assert.equal(kinds.get('a.weight'), kinds.get('b.weight'));
  assert.equal(kinds.get('a.bias'), kinds.get('b.bias'));
  assert.equal(new Set(['a.weight', 'a.bias', 'last'].map((name) => kinds.get(name))).size, 3);
});

test('sampleDirections checks every parameter by itself if it may', async () => {
  const { gradients, unchecked, together, withGradients, progress } = await sample(1_000);
  assert.deepEqual(
    gradients.map(({ parameter, verdict }) => [parameter, verdict]),
    parameters.map((parameter) => [parameter, 'agrees']),
  );
  assert.deepEqual([unchecked, together], [[], []]);
  assert.equal(withGradients, 1, 'of a smooth loss nothing but the first gradient is needed');
  assert.equal(progress.at(-1), parameters.length);
});

test('sampleDirections without time says that nothing was checked', async () => {
  const { gradients, unchecked, together } = await sample(0);
  assert.deepEqual([gradients, unchecked, together], [[], parameters, []]);
});

test('sampleDirections begins with all parameters at once', async () => {
  const { gradients, unchecked, together } = await sample(2);
  assert.deepEqual([gradients, unchecked], [[], parameters]);
  assert.deepEqual(
    together.map(({ parameters: moved, verdict }) => [moved, verdict]),
    [[parameters, 'agrees']],
  );
});

test('sampleDirections checks one parameter of each kind before the others', async () => {
  const runs = 40;
  const { gradients } = await sample(runs);
  const kinds = parameterKinds(model, feeds, parameters);
  const checked = new Set(gradients.map(({ parameter }) => kinds.get(parameter)));
  assert.ok(gradients.length < parameters.length);
  assert.equal(checked.size, new Set(kinds.values()).size);
});

test('sampleDirections finds a wrong gradient by the kind that it is of', async () => {
  const inHaste = await sample(30, { 'b.weight': 3 });
  const odd = inHaste.together.filter(({ verdict }) => verdict === 'uncertain');
  assert.ok(odd.length > 0);
  assert.ok(odd.every(({ parameters: moved }) => moved.includes('b.weight')));
  const { gradients } = await sample(1_000, { 'b.weight': 3 });
  assert.deepEqual(
    gradients
      .filter(({ verdict }) => verdict !== 'agrees')
      .map(({ parameter, verdict }) => [parameter, verdict]),
    [['b.weight', 'wrong']],
  );
});

test('sampleDirections says soon that all gradients are wrong', async () => {
  const { gradients } = await sample(60, Object.fromEntries(parameters.map((name) => [name, 1.5])));
  assert.ok(gradients.some(({ verdict }) => verdict === 'wrong'));
  assert.ok(gradients.every(({ verdict }) => verdict === 'wrong' || verdict === 'uncertain'));
});
