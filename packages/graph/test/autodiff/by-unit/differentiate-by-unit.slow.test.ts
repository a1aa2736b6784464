import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createLayout, tensorView } from '@murmuration/base';
import {
  gpt,
  inferShapes,
  initializeParameters,
  int,
  type Model,
  parametersKey,
  parametersOf,
  simplifyModel,
  type Tensor,
} from '@murmuration/graph';
import { embedParameters } from '../../../../../test/embed-parameters.ts';
import {
  attentionMasks,
  differentiateByUnit,
  maskDropout,
  prepareTraining,
  splitAttention,
} from '../../../src/index.ts';
import { runModel, tensor } from '../run-model.ts';
import { assertByUnit, assertSame, byHand, withOneSample, withSizes } from './by-hand.ts';
import { classifier, modelOf, randomTensor, randomTokens } from './models.ts';

const size = { vocabulary: 13, context: 8, width: 16, layers: 2, heads: 2 };

/** Values for all parameters that a model declares, none of them small by accident. */
function weightsOf(model: Model): Record<string, Tensor> {
  const declarations = parametersOf(model).map((declaration) => ({
    ...declaration,
    initial: { kind: 'uniform', limit: 0.5 } as const,
  }));
  const layout = createLayout(declarations);
  const vector = initializeParameters(declarations, 'by-unit');
  return Object.fromEntries(
    layout.slots.map((slot) => [slot.name, tensor(slot.shape, tensorView(vector, slot))]),
  );
}

const text = (shape: readonly number[], vocabulary = size.vocabulary) => ({
  tokens: randomTokens(shape, vocabulary, 'tokens'),
  targets: randomTokens(shape, vocabulary, 'targets'),
});

test('differentiateByUnit clips each sample of a transformer as if it were alone', async () => {
  const model = gpt(size);
  const weights = weightsOf(model);
  const given = { model, parameters: Object.keys(weights), weights, samples: text([4, 7]) };
  for (const clipNorm of [0.5, 100]) await assertByUnit({ ...given, clipNorm, counts: [1, 0, 1, 1] });
});

test('differentiateByUnit gives the same whatever is held for the backward pass', async () => {
  const model = gpt(size);
  const weights = weightsOf(model);
  const parameters = Object.keys(weights);
  const samples = text([2, 5]);
  const given = { loss: 'loss', parameters, clipNorm: 0.5 };
  const expected = await byHand({ ...given, model, weights, samples, counts: [1, 1] });
  for (const hold of ['everything', 'costly', 'cuts'] as const) {
    const graph = differentiateByUnit(withOneSample(model, samples), { ...given, hold, batch: 2 });
    const outputs = await runModel(graph, { ...weights, ...samples, 'unit:weights': tensor([2], [1, 1]) });
    assertSame(expected, outputs, parameters);
  }
});

/** A transformer whose head is its token embedding. */
function withTiedHead(vocabulary: number): Model {
  const whole = gpt({ ...size, vocabulary });
  const head = 'head.weight';
  const { graph } = whole;
  const nodes = graph.nodes.map((node) =>
    node.inputs.includes(head)
      ? { ...node, inputs: [node.inputs[0] ?? '', 'embedding.token'], attributes: { transB: int(1) } }
      : node,
  );
  const inputs = graph.inputs.filter(({ name }) => name !== head);
  const declared = parametersOf(whole).filter(({ name }) => name !== head);
  const metadata = { [parametersKey]: JSON.stringify(declared) };
  return { ...whole, metadata, graph: { ...graph, nodes, inputs } };
}

test('differentiateByUnit measures the sum of what an embedding gets as table and as head', async () => {
  for (const vocabulary of [13, 150]) {
    const model = withTiedHead(vocabulary);
    const weights = weightsOf(model);
    const given = { model, clipNorm: 0.5, weights, samples: text([3, 8], vocabulary), counts: [1, 1, 1] };
    await assertByUnit({ ...given, parameters: Object.keys(weights) });
    await assertByUnit({ ...given, parameters: ['embedding.token'] });
  }
});

test('differentiateByUnit never makes the gradient of a large matrix for each sample', () => {
  const model = withSizes(withTiedHead(150), text([1, 8], 150));
  const parameters = parametersOf(model).map(({ name }) => name);
  const graph = differentiateByUnit(model, { loss: 'loss', parameters, clipNorm: 1, batch: 3 });
  const sizes = [...inferShapes(graph).values()].map(({ shape = [] }) =>
    shape.reduce<number>((product, length) => product * Number(length), 1),
  );
  assert.ok(Math.max(...sizes) < 2 * 150 * size.width);
});

test('differentiateByUnit clips the gradients of adapters alone', async () => {
  const plain = gpt(size);
  const file = embedParameters(plain, initializeParameters(parametersOf(plain), 'frozen'));
  const { model } = prepareTraining(file, {
    loss: { kind: 'cross-entropy', ignoreIndex: 3 },
    trains: { kind: 'lora', rank: 2 },
  });
  const weights = weightsOf(model);
  const parameters = Object.keys(weights);
  assert.ok(parameters.every((name) => name.startsWith('lora.')));
  await assertByUnit({ model, parameters, clipNorm: 1, weights, samples: text([3, 8]), counts: [1, 1, 0] });
});

test('differentiateByUnit keeps samples apart in operators of the frozen part, too', async () => {
  const { model, weights } = modelOf(({ graph, weight }) => {
    const x = graph.input('x', 'float32', ['batch', 3, 4]);
    const gain = graph.initializer({ ...randomTensor([4], 'gain'), name: 'gain' });
    const normal = graph.node('RMSNormalization', [x, gain], { axis: int(-1) });
    const heads = { q_num_heads: int(2), kv_num_heads: int(2), is_causal: int(1) };
    const mixed = graph.node('Attention', [normal, normal, x], heads);
    const rows = graph.node('Tanh', [graph.node('MatMul', [mixed, weight('w', [4, 2])])]);
    graph.node('ReduceMean', [rows], { keepdims: int(0) }, 'loss');
  });
  const samples = { x: randomTensor([3, 3, 4], 'x') };
  await assertByUnit({ model, parameters: ['w'], clipNorm: 0.1, weights, samples, counts: [1, 1, 1] });
});

test('differentiateByUnit takes the mean over the targets that count in each sample alone', async () => {
  const { model, weights } = classifier(4);
  const targets = [
    ...[1, 2, 3, 0, 1, -100],
    ...[2, -100, -100, -100, -100, -100],
    ...[3, 3, -100, 0, -100, -100],
  ];
  const samples = { x: randomTensor([3, 6, 5], 'x'), targets: tensor([3, 6], targets, 'int64') };
  const given = { model, parameters: Object.keys(weights), weights, samples };
  for (const clipNorm of [0.3, 10]) await assertByUnit({ ...given, clipNorm, counts: [1, 1, 1] });
});

test('differentiateByUnit adds nothing of filler and of gradients that are not finite', async () => {
  const { model, weights } = classifier(4);
  const parameters = Object.keys(weights);
  const x = randomTensor([4, 2, 5], 'x');
  (x.data as Float32Array).fill(Number.NaN, 10, 20).fill(Number.POSITIVE_INFINITY, 30);
  const targets = tensor([4, 2], [1, 2, 3, 0, -100, -100, 1, 1], 'int64');
  const graph = differentiateByUnit(withOneSample(model, { x, targets }), {
    batch: 4,
    loss: 'loss',
    parameters,
    clipNorm: 0.5,
  });
  const run = (counts: readonly number[]) =>
    runModel(graph, { ...weights, x, targets, 'unit:weights': tensor([4], counts) });
  const alone = await byHand({
    model,
    parameters,
    clipNorm: 0.5,
    weights,
    counts: [1],
    samples: {
      x: tensor([1, 2, 5], Array.from(x.data as Float32Array).slice(0, 10)),
      targets: tensor([1, 2], [1, 2], 'int64'),
    },
  });
  const filled = await run([1, 0, 0, 0]);
  assertSame({ ...alone, norms: [...alone.norms, 0, 0, 0] }, filled, parameters);
  const all = await run([1, 1, 1, 1]);
  assertSame({ ...alone, loss: Number.NaN, norms: undefined }, all, parameters);
  assert.deepEqual(Array.from(all['unit:norms'] ?? [], Number.isFinite), [true, false, false, false]);
  const none = await run([0, 0, 0, 0]);
  for (const name of ['loss', 'unit:norms', ...parameters.map((parameter) => `gradient:${parameter}`)])
    assert.ok(
      none[name]?.every((value) => value === 0),
      name,
    );
});

test('differentiateByUnit takes a simplified model of one sample, and refuses one of a batch', async () => {
  const model = gpt({ ...size, context: 160, layers: 1 });
  const weights = weightsOf(model);
  const parameters = Object.keys(weights);
  const samples = text([2, 160]);
  const given = { model, parameters, clipNorm: 0.5, weights, samples, counts: [1, 1] };
  const one = simplifyModel(withSizes(model, text([1, 160])));
  const blocks = splitAttention(one, new Set(attentionMasks(one)));
  assert.ok(blocks.graph.nodes.length > one.graph.nodes.length);
  const graph = differentiateByUnit(blocks, { loss: 'loss', parameters, clipNorm: 0.5, batch: 2 });
  const outputs = await runModel(graph, { ...weights, ...samples, 'unit:weights': tensor([2], [1, 1]) });
  assertSame(await byHand(given), outputs, parameters);
  const whole = simplifyModel(withSizes(model, samples));
  assert.throws(() => differentiateByUnit(whole, { loss: 'loss', parameters, clipNorm: 0.5, batch: 2 }), {
    code: 'bad-request',
  });
});

test('differentiateByUnit gives each sample its own masks of dropout', async () => {
  const { model, weights } = modelOf(({ graph, weight }) => {
    const x = graph.input('x', 'float32', ['batch', 3, 4]);
    const rows = graph.node('Reshape', [
      graph.node('MatMul', [x, weight('w', [4, 4])]),
      graph.int64s([-1, 4]),
    ]);
    const training = graph.initializer({ name: 'training', type: 'bool', shape: [], data: Uint8Array.of(1) });
    const kept = graph.node('Dropout', [rows, graph.float32(0.25), training]);
    graph.node('ReduceMean', [graph.node('Mul', [kept, kept])], { keepdims: int(0) }, 'loss');
  });
  const x = randomTensor([2, 3, 4], 'x');
  const masks = tensor(
    [6, 4],
    Array.from({ length: 24 }, (_, index) => (index % 3 === 0 ? 0 : 1)),
    'bool',
  );
  const masked = maskDropout(withOneSample(model, { x }));
  const [noise = ''] = masked.graph.inputs
    .map(({ name }) => name)
    .filter((name) => name.startsWith('noise:'));
  const request = { loss: 'loss', parameters: ['w'], clipNorm: 0.1 };
  const feeds = { ...weights, x, [noise]: masks, 'unit:weights': tensor([2], [1, 1]) };
  const expected = await byHand({
    ...request,
    model: masked,
    weights,
    samples: { x, [noise]: masks },
    counts: [1, 1],
  });
  const graph = differentiateByUnit(masked, { ...request, batch: 2 });
  assertSame(expected, await runModel(graph, feeds), ['w']);
});

test('differentiateByUnit takes a mean over the batch of each sample alone', async () => {
  const { model, weights } = modelOf(({ graph, weight }) => {
    const x = graph.input('x', 'float32', ['batch', 4]);
    const rows = graph.node('MatMul', [x, weight('w', [4, 4])]);
    const centered = graph.node('Sub', [rows, graph.node('ReduceMean', [rows, graph.int64s([0])])]);
    const all = graph.node('Add', [centered, graph.node('Mul', [rows, rows])]);
    graph.node('ReduceMean', [all], { keepdims: int(0) }, 'loss');
  });
  const request = { loss: 'loss', parameters: ['w'], clipNorm: 0.1 };
  for (const counts of [[1], [1, 1, 1]]) {
    const samples = { x: randomTensor([counts.length, 4], 'x') };
    await assertByUnit({ ...request, model, weights, samples, counts });
  }
});
