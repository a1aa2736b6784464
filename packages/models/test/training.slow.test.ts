import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createLayout, tensorView } from '@murmuration/base';
import {
  attentionMasks,
  differentiate,
  fixDimensions,
  frozenOf,
  gradientName,
  initializeParameters,
  parametersOf,
  prepareTraining,
  simplifyModel,
  splitAttention,
  type Trainable,
} from '@murmuration/graph';
import { Tensor } from 'onnxruntime-node';
import { readFixture } from '../../../test/tiny-checkpoints.ts';
import { graphOf } from '../src/index.ts';
import { decoderGraphOf } from '../src/packed-graph-of.ts';
import { runGraph, tokensTensor } from './graphs/run-graph.ts';

interface Named {
  readonly name: string;
  readonly shape: readonly number[];
}

const feedsOf = (list: readonly Named[], vector: Float32Array): readonly (readonly [string, Tensor])[] =>
  createLayout(list).slots.map((slot) => [
    slot.name,
    new Tensor('float32', tensorView(vector, slot).slice(), slot.shape),
  ]);

/** Loss and gradients of the first step on a fixture's own tokens. */
async function firstStep(name: string, trains: Trainable) {
  const { checkpoint, tokens } = readFixture(name);
  const prepared = prepareTraining(graphOf(checkpoint), {
    loss: { kind: 'cross-entropy' },
    trains,
    text: {},
  });
  const { model } = prepared;
  const declared = parametersOf(model);
  const training = differentiate(model, { loss: 'loss', parameters: declared.map((each) => each.name) });
  const parameters = trains.kind === 'lora' ? initializeParameters(declared, 'seed') : prepared.parameters;
  const outputs = await runGraph(training, {
    tokens: tokensTensor(tokens.map((row) => row.slice(0, -1))),
    targets: tokensTensor(tokens.map((row) => row.slice(1))),
    ...Object.fromEntries(feedsOf(declared, parameters)),
    ...Object.fromEntries(
      frozenOf(model).map(({ name, shape }) => [
        name,
        new Tensor('float32', prepared.frozen.tensor(name), shape),
      ]),
    ),
  });
  return { checkpoint, prepared, declared, outputs };
}

/** What each architecture calls the matrix of its queries. */
const queries: Readonly<Record<string, string>> = {
  llama: 'q_proj',
  mistral: 'q_proj',
  qwen2: 'q_proj',
  qwen3: 'q_proj',
  gemma2: 'q_proj',
  gemma3: 'q_proj',
  phi3: 'qkv_proj',
  gpt2: 'c_attn',
  gpt_neox: 'query_key_value',
  olmo2: 'q_proj',
  olmo3: 'q_proj',
  smollm3: 'q_proj',
  granite: 'q_proj',
  granitemoehybrid: 'q_proj',
  ministral: 'q_proj',
  ministral3: 'q_proj',
  apertus: 'q_proj',
};

/** What `transformers` saves with the weights and does not train. */
const buffers = /\.(act_fn\.(beta|eps)|layer_scalar)$/;

/** Of each fixture here. */
const layers = 2;
/** Of 136 queries: attention looks at 128 together. */
const blocks = 2;

const isAlive = (gradient: Float32Array | undefined): boolean =>
  gradient?.every(Number.isFinite) === true && gradient.some((value) => value !== 0);

for (const [name, query] of Object.entries(queries)) {
  test(`graphOf makes a model of which all weights train: ${name}`, async () => {
    const { checkpoint, declared, prepared, outputs } = await firstStep(name, { kind: 'all' });
    assert.deepEqual(
      declared.map((each) => each.name).sort(),
      [...checkpoint.tensors.keys()].filter((key) => !buffers.test(key)).sort(),
    );
    assert.deepEqual(prepared.constants, []);
    for (const each of declared)
      assert.ok(isAlive(outputs[gradientName(each.name)]), `${each.name}: expected a gradient`);
  });

  test(`graphOf makes a model that learns by adapters of its queries: ${name}`, async () => {
    const { declared, outputs } = await firstStep(name, { kind: 'lora', rank: 2, targets: [query] });
    assert.equal(declared.length, 4);
    for (const each of declared) {
      const gradient = outputs[gradientName(each.name)];
      assert.equal(isAlive(gradient), each.name.endsWith('.b'), each.name);
      assert.ok(gradient?.every(Number.isFinite));
    }
  });
  test(`graphOf writes attention so that training skips what is masked: ${name}`, () => {
    const { checkpoint } = readFixture(name);
    const model = simplifyModel(fixDimensions(graphOf(checkpoint), { batch: 1, context: 136 }));
    const inBlocks = splitAttention(model, new Set(attentionMasks(model)));
    const softmaxes = inBlocks.graph.nodes.filter(({ operator }) => operator === 'Softmax');
    assert.equal(softmaxes.length, layers * blocks);
  });
}

for (const fixture of ['lfm2', 'qwen3_5', 'gemma4', 'gemma4-k-eq-v'])
  test(`graphOf makes a model with unlike layers of which all weights train: ${fixture}`, async () => {
    const { checkpoint, outputs } = await firstStep(fixture, { kind: 'all' });
    for (const name of checkpoint.tensors.keys())
      assert.equal(isAlive(outputs[gradientName(name)]), !buffers.test(name), name);
  });

test('decoderGraphOf returns nothing for linear attention, whose state would cross sequences', () => {
  const packed = (name: string) =>
    decoderGraphOf(graphOf(readFixture(name).checkpoint), { context: 16, adapters: [] });
  assert.ok(packed('lfm2'));
  assert.equal(packed('qwen3_5'), undefined);
});
