import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createLayout, tensorView } from '@murmuration/base';
import {
  float32Tensor,
  frozenOf,
  int64Tensor,
  type Model,
  parametersOf,
  type RunModel,
  sampleDirections,
  writeModel,
} from '@murmuration/graph';
import { InferenceSession, Tensor } from 'onnxruntime-node';
import { readFixture } from '../../../test/tiny-checkpoints.ts';
import { adapted } from './adapted.ts';

const checkDirections = async (model, inputs, options) =>
  (await sampleDirections(model, inputs, options)).gradients;

const sessions = new WeakMap<Model, InferenceSession>();

const run: RunModel = async (model, feeds) => {
  const options = { intraOpNumThreads: 1, logSeverityLevel: 3 } as const;
  const session = sessions.get(model) ?? (await InferenceSession.create(writeModel(model), options));
  sessions.set(model, session);
  const given = Object.entries(feeds)
    .filter(([name]) => session.inputNames.includes(name))
    .map(([name, { type, data, shape }]) => [
      name,
      new Tensor(type as 'float32', data as Float32Array, shape),
    ]);
  const outputs = Object.entries(await session.run(Object.fromEntries(given)));
  return Object.fromEntries(outputs.map(([name, { data }]) => [name, data as Float32Array]));
};

for (const name of [
  'olmo3',
  'smollm3',
  'granite',
  'granitemoehybrid',
  'ministral',
  'ministral3',
  'apertus',
  'lfm2',
  'qwen3_5',
  'gemma4',
  'gemma4-k-eq-v',
])
  test(`the gradients of LoRA adapters agree with finite differences: ${name}`, async () => {
    const { checkpoint, tokens } = readFixture(name);
    const { model, parameters, frozen } = adapted(checkpoint);
    const { slots } = createLayout(parametersOf(model));
    const length = (tokens[0]?.length ?? 0) - 1;
    const rows = (key: string, from: number) =>
      int64Tensor(
        key,
        tokens.flatMap((row) => row.slice(from, from + length)),
        [tokens.length, length],
      );
    const feeds = [
      rows('tokens', 0),
      rows('targets', 1),
      ...slots.map((slot) => float32Tensor(slot.name, [...tensorView(parameters, slot)], slot.shape)),
      ...frozenOf(model).map((each) => float32Tensor(each.name, [...frozen.tensor(each.name)], each.shape)),
    ];
    const found = await checkDirections(model, Object.fromEntries(feeds.map((each) => [each.name, each])), {
      loss: 'loss',
      parameters: slots.map((slot) => slot.name),
      run,
    });
    assert.equal(found.length, slots.length);
    assert.deepEqual(
      found.filter(({ verdict, norm }) => verdict !== 'agrees' || norm === 0),
      [],
    );
  });
