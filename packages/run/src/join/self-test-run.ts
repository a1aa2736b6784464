/** The run of a trainer's self-test: a small transformer, a text that is easy to learn, and what onnxruntime computes. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createLayout, tensorView } from '@murmuration/base';
import {
  differentiate,
  gpt,
  gradientName,
  initializeParameters,
  parametersOf,
  writeModel,
} from '@murmuration/graph';
import { makeZeros, type RunMessage, type SamplesPlace, writeArrays } from '@murmuration/trainer';
import { createSession, createTensor, loadRuntime, runSession } from '@murmuration/training';

/** 3 million parameters: a CPU core takes a step in under a second. */
const sizes = { vocabulary: 256, context: 128, width: 256, layers: 4, heads: 4 };
const batch = 8;
const sentence = 'A murmuration is a flock of starlings that turns as one, without a leader. ';

export interface SelfTestRun {
  readonly message: RunMessage;
  /** One micro-batch, with its loss and gradient by onnxruntime. */
  readonly samples: SamplesPlace;
  readonly loss: number;
  readonly gradient: Float32Array;
}

/** Writes the run's files into a folder. */
export async function writeSelfTestRun(folder: string): Promise<SelfTestRun> {
  const model = gpt(sizes);
  const declarations = parametersOf(model);
  const layout = createLayout(declarations);
  const parameters = initializeParameters(declarations, 'self-test');
  const text = Uint16Array.from(Buffer.from(sentence.repeat(1_000)));
  const shape = [batch, sizes.context];
  const tokensFrom = (start: number) =>
    BigInt64Array.from(text.subarray(start, start + batch * sizes.context), BigInt);
  const inputs = { tokens: tokensFrom(0), targets: tokensFrom(1) };

  const path = (name: string): string => join(folder, name);
  writeFileSync(path('graph.onnx'), writeModel(model));
  writeArrays(path('parameters'), [parameters], 'w');
  writeArrays(path('text'), [text], 'w');
  writeArrays(path('samples'), Object.values(inputs), 'w');
  makeZeros(path('trained'), parameters.byteLength);

  await loadRuntime();
  const names = layout.slots.map(({ name }) => name);
  const session = await createSession(differentiate(model, { loss: 'loss', parameters: names }), 1);
  const feeds = Object.fromEntries([
    ...Object.entries(inputs).map(([name, values]) => [name, createTensor('int64', values, shape)]),
    ...layout.slots.map((slot) => [
      slot.name,
      createTensor('float32', tensorView(parameters, slot), slot.shape),
    ]),
  ]);
  const outputs = await runSession(session, feeds, ['loss', ...names.map(gradientName)]);
  await session.release();
  const gradient = new Float32Array(layout.length);
  for (const slot of layout.slots)
    tensorView(gradient, slot).set(outputs[gradientName(slot.name)]?.data as Float32Array);

  const optimizer = { kind: 'adamw', beta1: 0.9, beta2: 0.99, epsilon: 1e-8 };
  return {
    message: {
      selfTest: true,
      graph: path('graph.onnx'),
      run: { batch, inner: { optimizer, accumulate: 1, weightDecay: 0, clipNorm: 1 } },
      seed: 'self-test',
      parameters: {
        file: path('parameters'),
        length: layout.length,
        tensors: layout.slots.map(({ name, shape, offset }) => ({ name, shape, offset, decays: false })),
      },
      trained: path('trained'),
      inputs: Object.keys(inputs).map((name) => ({ name, type: 'int64', shape: [sizes.context] })),
      text: { file: path('text'), bits: 16, parts: [{ start: 0, tokens: text.length }] },
    },
    samples: {
      file: path('samples'),
      inputs: Object.entries(inputs).map(([name, { byteLength }], index) => ({
        name,
        type: 'int64',
        shape: [1, 1, ...shape],
        offset: index * byteLength,
      })),
    },
    loss: Number(outputs.loss?.data[0]),
    gradient,
  };
}
