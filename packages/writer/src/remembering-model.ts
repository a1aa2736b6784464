/**
 * A checkpoint as a language model that reads each token once: keys and values of all layers are kept until the texts
 * are finished. At first each text is read alone, in pieces; then all go on together.
 */
import {
  adapterInputs,
  type Checkpoint,
  contextOf,
  hasPart,
  isPartWeight,
  keepingGraphOf,
} from '@murmuration/checkpoints';
import type { Model, Tensor as Weight } from '@murmuration/onnx';
import {
  createTensor,
  createWeightFiles,
  type InPlaceSession,
  openInPlaceSession,
  type Tensor,
} from '@murmuration/training';
import { readAtOnceMax } from './defaults.ts';
import { KeptMemory, type KeptShape } from './kept-memory.ts';
import { type LanguageModel, type Reading, rowsOf } from './language-model.ts';
import { logNormalizer } from './token-scorer.ts';

type Tensors = Readonly<Record<string, Tensor>>;

export interface RememberingModelInit {
  readonly threads: number;
  /** Of each value in matrices. With 4, those that are not stored so have 8. */
  readonly bits: 4 | 8 | 32;
  /** Hands the weights to onnxruntime as temporary files. A graph with its weights inside ends at 2 GiB. */
  readonly usesFiles?: boolean;
  /** Returns the graph that `build` makes or made before, and the folder into which `put` wrote its weights. */
  readonly cache?: (
    build: (put: (weight: Weight) => Weight) => Model,
  ) => Promise<{ readonly model: Model; readonly folder: string }>;
}

/** What is given to the graph with all tokens: the adapters or the part, which change from round to round. */
function adapterTensors({ adapters = [], tensors }: Checkpoint): Tensors {
  const part = [...tensors].filter(([name]) => isPartWeight(name));
  return Object.fromEntries([
    ...part.map(([name, { read, shape }]) => [name, createTensor('float32', read(), shape)]),
    ...adapters.flatMap(({ weight, a, b }) => {
      const names = adapterInputs(weight);
      return [
        [names.a, createTensor('float32', a.read(), a.shape)],
        [names.b, createTensor('float32', b.read(), b.shape)],
      ];
    }),
  ]);
}

/** What the graph keeps of each text. */
const partsOf = ({ graph }: Model): KeptShape['parts'] =>
  graph.inputs.flatMap(({ name, shape = [] }) =>
    name.startsWith('past.')
      ? [
          {
            name: name.slice(5),
            heads: Number(shape[1]),
            width: Number(shape[3]),
            ...(typeof shape[2] === 'number' && { rows: shape[2] }),
          },
        ]
      : [],
  );

/** Whoever waits for something else in this process gets a turn. */
const letOthers = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));

interface Opened {
  readonly session: InPlaceSession;
  readonly parts: KeptShape['parts'];
  readonly vocabulary: number;
  readonly context: number;
  readonly inputs: ReadonlySet<string>;
}

type Buffers = ReturnType<KeptMemory['buffersOf']>;

/** The inputs and outputs that stay the same from token to token. */
interface Binding {
  readonly buffers: Buffers;
  readonly feeds: Record<string, Tensor>;
  readonly fetches: Record<string, Tensor>;
}

class RememberedTexts implements Reading {
  readonly #model: Opened;
  readonly #adapters: Tensors;
  #memory: KeptMemory | undefined;
  #binding: Binding | undefined;
  /** Tokens of each text so far. */
  #lengths: number[] = [];

  constructor(model: Opened, adapters: Tensors) {
    this.#model = model;
    this.#adapters = adapters;
  }

  async read(tokens: readonly (readonly number[])[]): Promise<readonly Float32Array[]> {
    const { parts, context } = this.#model;
    this.#memory ??= new KeptMemory({ parts, texts: tokens.length }, context);
    if (this.#lengths.length === 0) this.#lengths = tokens.map(() => 0);
    this.#memory.reserve(Math.max(...tokens.map((text, at) => text.length + (this.#lengths[at] ?? 0))));
    if (tokens.every(({ length }) => length === 1))
      return rowsOf(await this.#run(tokens, this.#memory), tokens.length);
    const logits: Float32Array[] = [];
    for (const [at, text] of tokens.entries()) logits.push(await this.#readAlone(text, at, this.#memory));
    return logits;
  }

  async *readAll(text: readonly number[]): AsyncGenerator<Float32Array> {
    const { parts, context } = this.#model;
    const memory = new KeptMemory({ parts, texts: 1 }, context);
    memory.reserve(text.length);
    for (let from = 0; from < text.length; from += readAtOnceMax) {
      const piece = text.slice(from, from + readAtOnceMax);
      yield* rowsOf(await this.#run([piece], memory, 0, piece.length), piece.length);
      await letOthers();
    }
  }

  async #readAlone(text: readonly number[], at: number, memory: KeptMemory): Promise<Float32Array> {
    let logits = new Float32Array();
    for (let from = 0; from < text.length; from += readAtOnceMax) {
      logits = await this.#run([text.slice(from, from + readAtOnceMax)], memory, at);
      await letOthers();
    }
    return logits;
  }

  #bind(buffers: Buffers): Binding {
    if (this.#binding?.buffers === buffers) return this.#binding;
    const feeds = Object.fromEntries(
      Object.entries(this.#adapters).filter(([name]) => this.#model.inputs.has(name)),
    );
    const fetches: Record<string, Tensor> = {};
    for (const { name, shape, values } of buffers) {
      const tensor = createTensor('float32', values, shape);
      feeds[`past.${name}`] = tensor;
      fetches[`present.${name}`] = tensor;
    }
    this.#binding = { buffers, feeds, fetches };
    return this.#binding;
  }

  /** Reads as many tokens of each text, or those of one. */
  async #run(
    tokens: readonly (readonly number[])[],
    memory: KeptMemory,
    alone?: number,
    predictions = 1,
  ): Promise<Float32Array<ArrayBuffer>> {
    const { session, vocabulary, inputs } = this.#model;
    const before = alone === undefined ? this.#lengths : [this.#lengths[alone] ?? 0];
    const added = tokens[0]?.length ?? 0;
    const lengths = before.map((length) => length + added);
    const shape = [tokens.length, added];
    const positions = before.flatMap((length) => Array.from({ length: added }, (_, at) => length + at));
    const logits = new Float32Array(tokens.length * predictions * vocabulary);
    const { feeds, fetches } = this.#bind(memory.buffersOf(alone));
    const changing: Tensors = {
      tokens: createTensor('int64', BigInt64Array.from(tokens.flat(), BigInt), shape),
      positions: createTensor('int64', BigInt64Array.from(positions, BigInt), shape),
      last: createTensor(
        'int32',
        Int32Array.from(lengths, (length) => length - 1),
        [tokens.length],
      ),
      total: createTensor('int32', Int32Array.of(Math.max(...lengths)), []),
      predictions: createTensor('int64', BigInt64Array.of(BigInt(predictions)), [1]),
    };
    for (const [name, tensor] of Object.entries(changing)) if (inputs.has(name)) feeds[name] = tensor;
    fetches.logits = createTensor('float32', logits, [tokens.length, predictions, vocabulary]);
    await session.run(feeds, fetches);
    if (alone === undefined) this.#lengths = lengths;
    else this.#lengths[alone] = lengths[0] as number;
    return logits;
  }
}

/** A model whose adapters can be exchanged while it is open. */
export interface RememberingModel extends LanguageModel {
  /** Texts that are begun from now on are read with these. */
  adapt(checkpoint: Checkpoint): void;
  /** Of a model with a part: the mean loss on a short text, in nats, with the part of this checkpoint. */
  lossOf?(tokens: readonly number[], checkpoint: Checkpoint): Promise<number>;
}

async function load(
  checkpoint: Checkpoint,
  { threads, bits, usesFiles, cache }: RememberingModelInit,
): Promise<{ readonly model: Model; readonly session: InPlaceSession }> {
  const build = (put?: (weight: Weight) => Weight): Model =>
    keepingGraphOf(checkpoint, { bits, put, countsPredictions: true });
  const files = usesFiles ? createWeightFiles() : undefined;
  try {
    const { model, folder } = cache
      ? await cache(build)
      : { model: build(files?.put), folder: files?.folder };
    return { model, session: await openInPlaceSession(model, threads, folder) };
  } finally {
    files?.remove();
  }
}

export async function createRememberingModel(
  checkpoint: Checkpoint,
  init: RememberingModelInit,
): Promise<RememberingModel> {
  const { model, session } = await load(checkpoint, init);
  const logits = model.graph.outputs.find(({ name }) => name === 'logits');
  const opened: Opened = {
    session,
    parts: partsOf(model),
    vocabulary: Number(logits?.shape?.at(-1)),
    context: contextOf(checkpoint),
    inputs: new Set(model.graph.inputs.map(({ name }) => name)),
  };
  let adapters = adapterTensors(checkpoint);
  async function lossOf(tokens: readonly number[], other: Checkpoint): Promise<number> {
    const rows = new RememberedTexts(opened, adapterTensors(other)).readAll(tokens.slice(0, -1));
    const losses = await Array.fromAsync(
      rows,
      (logits, at) => logNormalizer(logits) - (logits[tokens[at + 1] as number] as number),
    );
    return losses.reduce((sum, loss) => sum + loss, 0) / losses.length;
  }
  return {
    ...(hasPart(checkpoint) && { lossOf }),
    context: opened.context,
    begin: () => new RememberedTexts(opened, adapters),
    adapt(newer) {
      adapters = adapterTensors(newer);
    },
    close: () => opened.session.release(),
  };
}
