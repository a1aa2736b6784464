/**
 * A checkpoint as a language model that reads each token once: keys and values of all layers are kept until the texts
 * are finished.
 */

import type { Model, Tensor as Weight } from '@murmuration/graph';
import {
  adapterInputs,
  type Checkpoint,
  contextOf,
  fixedRotaryLength,
  hasPart,
  isPartWeight,
  keepingGraphOf,
} from '@murmuration/models';
import { createTensor } from '../runtime/load-runtime.ts';
import { createInPlaceSession, type InPlaceSession } from '../runtime/session.ts';
import { createWeightFiles } from '../runtime/weight-files.ts';
import { Batch, type BatchedText, type BatchLimits } from './batch.ts';
import { batchBytesMax, batchTextsMax, readAtOnceMax } from './defaults.ts';
import { createKeptDecoder, type KeptDecoder, type Tensors } from './kept-decoder.ts';
import { KeptMemory } from './kept-memory.ts';
import type { LanguageModel, Reading } from './language-model.ts';
import { logNormalizer } from './token-scorer.ts';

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

/** Only a piece of the logits is in memory at a time. */
async function* readAll(
  decoder: KeptDecoder,
  adapters: Tensors,
  text: readonly number[],
): AsyncGenerator<Float32Array> {
  const memory = new KeptMemory(decoder.parts, 1, text.length);
  for (let cached = 0; cached < text.length; cached += readAtOnceMax) {
    const added = text.slice(cached, cached + readAtOnceMax);
    yield* await decoder.run({
      memory,
      adapters,
      slot: 0,
      texts: [{ cached, added }],
      predictions: added.length,
    });
  }
}

function readingIn(batch: Batch, adapters: Tensors): Reading {
  const texts: BatchedText[] = [];
  return {
    read(tokens) {
      while (texts.length < tokens.length) texts.push(batch.add(adapters));
      return Promise.all(tokens.map((added, at) => (texts[at] as BatchedText).read(added)));
    },
    end(reason) {
      for (const text of texts) text.end(reason);
    },
  };
}

/** The texts of one reading wait for each other, so none may wait for a slot. */
const unlimited: BatchLimits = { texts: Infinity, bytes: Infinity, tokens: Infinity };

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
  const build = (put?: (weight: Weight) => Weight): Model => keepingGraphOf(checkpoint, { bits, put });
  const files = usesFiles ? createWeightFiles() : undefined;
  try {
    const { model, folder } = cache
      ? await cache(build)
      : { model: build(files?.put), folder: files?.folder };
    return { model, session: await createInPlaceSession(model, threads, { weightsFolder: folder }) };
  } finally {
    files?.remove();
  }
}

export async function createRememberingModel(
  checkpoint: Checkpoint,
  init: RememberingModelInit,
): Promise<RememberingModel> {
  const { model, session } = await load(checkpoint, init);
  const context = contextOf(checkpoint);
  const decoder = createKeptDecoder(model, session, context);
  const batch = new Batch(decoder, {
    texts: batchTextsMax,
    bytes: batchBytesMax,
    tokens: fixedRotaryLength(checkpoint),
  });
  const close = (): Promise<void> => batch.idle().then(() => session.release());
  let adapters = adapterTensors(checkpoint);
  async function lossOf(tokens: readonly number[], other: Checkpoint): Promise<number> {
    const rows = readAll(decoder, adapterTensors(other), tokens.slice(0, -1));
    const losses = await Array.fromAsync(
      rows,
      (logits, at) => logNormalizer(logits) - (logits[tokens[at + 1] as number] as number),
    );
    return losses.reduce((sum, loss) => sum + loss, 0) / losses.length;
  }
  return {
    ...(hasPart(checkpoint) && { lossOf }),
    context,
    begin: () => readingIn(new Batch(decoder, unlimited), adapters),
    readAll: (text) => readAll(decoder, adapters, text),
    batched() {
      const current = adapters;
      return {
        context,
        begin: () => readingIn(batch, current),
        readAll: (text) => readAll(decoder, current, text),
        close,
      };
    },
    adapt(newer) {
      adapters = adapterTensors(newer);
    },
    close,
  };
}
