/** A speech model's two sessions: one hears a window, and the other reads tokens with a KV cache. */
import { windowPositions, windowSamples } from '@murmuration/base';
import type { Model } from '@murmuration/graph';
import { type Checkpoint, transcribingGraphsOf, whisperOf } from '@murmuration/models';
import { createTensor, loadRuntime, type Tensor } from '../../runtime/load-runtime.ts';
import { createSession, runSession } from '../../runtime/session.ts';

/** Reads more tokens of one text, and returns the logits of the next one. */
export type ReadTokens = (tokens: readonly number[]) => Promise<Float32Array>;

export interface SpeechDecoder {
  /** Hears at most 30 seconds. Each call of the result begins another text about them. */
  hear(samples: Float32Array): Promise<() => ReadTokens>;
  close(): Promise<void>;
}

type Tensors = Readonly<Record<string, Tensor>>;

/** Weights are fed, since a serialized graph holds at most 2 GB. */
async function load(model: Model, { tensors }: Checkpoint, threads: number) {
  const { graph } = model;
  const weights = graph.initializers.filter(({ name }) => tensors.has(name));
  const inputs = [...graph.inputs, ...weights.map(({ name, type, shape }) => ({ name, type, shape }))];
  const initializers = graph.initializers.filter(({ name }) => !tensors.has(name));
  const session = await createSession({ ...model, graph: { ...graph, inputs, initializers } }, threads);
  const fed = weights.map(({ name, shape, data }) => [
    name,
    createTensor('float32', data as Float32Array, shape),
  ]);
  return {
    run: (feeds: Tensors): Promise<Tensors> =>
      runSession(session, { ...Object.fromEntries(fed), ...feeds }, session.outputNames),
    release: (): Promise<void> => session.release(),
  };
}

const integers = (values: readonly number[]): Tensor =>
  createTensor('int64', BigInt64Array.from(values, BigInt), [1, values.length]);

export async function createSpeechDecoder(checkpoint: Checkpoint, threads: number): Promise<SpeechDecoder> {
  await loadRuntime();
  const { width, decoder: stack } = whisperOf(checkpoint.config);
  const graphs = transcribingGraphsOf(checkpoint);
  const [encoder, decoder] = [
    await load(graphs.encoder, checkpoint, threads),
    await load(graphs.decoder, checkpoint, threads),
  ];
  const spans = integers(Array(windowPositions).fill(1));
  const empty = (...sizes: readonly number[]): Tensor =>
    createTensor('float32', new Float32Array(0), [1, stack.heads, ...sizes]);
  const noPast = Array.from({ length: stack.layers }, (_, layer): [string, Tensor][] => [
    [`past.${layer}.keys`, empty(width / stack.heads, 0)],
    [`past.${layer}.values`, empty(0, width / stack.heads)],
  ]).flat();
  return {
    async hear(samples) {
      const window = new Float32Array(windowSamples);
      window.set(samples);
      const heard = await encoder.run({ audio: createTensor('float32', window, [1, windowSamples]), spans });
      return () => {
        let past = noPast;
        return async (tokens) => {
          const outputs = await decoder.run({
            ...heard,
            ...Object.fromEntries(past),
            tokens: integers(tokens),
          });
          past = past.map(([name]) => [name, outputs[name.replace('past', 'present')] as Tensor]);
          return outputs.logits?.data as Float32Array;
        };
      };
    },
    close: async () => void (await Promise.all([encoder.release(), decoder.release()])),
  };
}
