/** Forward passes of a graph from `keepingGraphOf`. */
import type { Model } from '@murmuration/graph';
import { createTensor, type Tensor } from '../runtime/load-runtime.ts';
import type { InPlaceSession } from '../runtime/session.ts';
import type { KeptMemory, KeptPart } from './kept-memory.ts';
import { rowsOf } from './language-model.ts';

export type Tensors = Readonly<Record<string, Tensor>>;

interface Pass {
  readonly memory: KeptMemory;
  readonly adapters: Tensors;
  /** Of the first text; the others follow it. */
  readonly slot: number;
  /** For each text, how many tokens the cache has, and the next ones. Several texts add one token each. */
  readonly texts: readonly { readonly cached: number; readonly added: readonly number[] }[];
  /** How many of the last tokens get logits; 1 unless given. */
  readonly predictions?: number;
}

export interface KeptDecoder {
  readonly parts: readonly KeptPart[];
  readonly context: number;
  /** Returns a row of logits for each prediction of each text. */
  run(pass: Pass): Promise<readonly Float32Array[]>;
}

/** The inputs and outputs that stay the same from token to token. */
interface Binding extends Pick<Pass, 'adapters' | 'slot'> {
  readonly count: number;
  readonly feeds: Record<string, Tensor>;
  readonly fetches: Record<string, Tensor>;
}

const partsOf = ({ graph }: Model): readonly KeptPart[] =>
  graph.inputs
    .filter(({ name }) => name.startsWith('past.'))
    .map(({ name, shape = [] }) => ({
      name: name.slice(5),
      heads: Number(shape[1]),
      width: Number(shape[3]),
      ...(typeof shape[2] === 'number' && { rows: shape[2] }),
    }));

export function createKeptDecoder(model: Model, session: InPlaceSession, context: number): KeptDecoder {
  const vocabulary = Number(model.graph.outputs.find(({ name }) => name === 'logits')?.shape?.at(-1));
  const inputs = new Set(model.graph.inputs.map(({ name }) => name));
  const bindings = new WeakMap<KeptMemory, Binding>();

  function bind({ memory, adapters, slot, texts: { length: count } }: Pass): Binding {
    const last = bindings.get(memory);
    if (last?.adapters === adapters && last.slot === slot && last.count === count) return last;
    const feeds = Object.fromEntries(Object.entries(adapters).filter(([name]) => inputs.has(name)));
    const binding: Binding = { adapters, slot, count, feeds, fetches: {} };
    for (const { name, shape, values } of memory.buffersOf(slot, count)) {
      const tensor = createTensor('float32', values, shape);
      feeds[`past.${name}`] = tensor;
      binding.fetches[`present.${name}`] = tensor;
    }
    bindings.set(memory, binding);
    return binding;
  }

  async function run(pass: Pass): Promise<readonly Float32Array[]> {
    const { texts, predictions = 1 } = pass;
    const tokens = texts.flatMap(({ added }) => added);
    const positions = texts.flatMap(({ cached, added }) => added.map((_, at) => cached + at));
    const last = texts.map(({ cached, added }) => cached + added.length - 1);
    const shape = [texts.length, tokens.length / texts.length];
    const logits = new Float32Array(texts.length * predictions * vocabulary);
    const { feeds, fetches } = bind(pass);
    const changing: Tensors = {
      tokens: createTensor('int64', BigInt64Array.from(tokens, BigInt), shape),
      positions: createTensor('int64', BigInt64Array.from(positions, BigInt), shape),
      last: createTensor('int32', Int32Array.from(last), [texts.length]),
      total: createTensor('int32', Int32Array.of(Math.max(...last) + 1), []),
      predictions: createTensor('int64', BigInt64Array.of(BigInt(predictions)), [1]),
    };
    for (const [name, tensor] of Object.entries(changing)) if (inputs.has(name)) feeds[name] = tensor;
    fetches.logits = createTensor('float32', logits, [texts.length, predictions, vocabulary]);
    await session.run(feeds, fetches);
    return rowsOf(logits, texts.length * predictions);
  }

  return { parts: partsOf(model), context, run };
}
