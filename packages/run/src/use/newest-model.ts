/** A model that somebody talks to while it may still learn. */

import { statSync } from 'node:fs';
import { basename, extname } from 'node:path';
import { createExportedModel, type ExportedFile, readExportedModel } from '@murmuration/engine';
import { mergeAdapters } from '@murmuration/graph';
import {
  type Checkpoint,
  checkpointIn,
  hasPart,
  isCheckpoint,
  modelNameOf,
  openCheckpoint,
  type Values,
} from '@murmuration/models';
import type { StateChoice } from '@murmuration/peer';
import { byteTokenizer, openTokenizer, type Tokenizer } from '@murmuration/tokenizer';
import {
  createRememberingModel,
  createRereadingModel,
  createWriter,
  loadRuntime,
  type RememberingModel,
  storageFor,
  type Writer,
} from '@murmuration/training';
import type { CertifiedModel, CommonModel } from './common-model.ts';
import { createCachedModel } from './quantized-cache.ts';

/** The location of a model: a data directory, or a file such as one from `exportModel`. */
export type ModelPlace = { readonly directory: string } | { readonly file: string };

/** The options of `openNewestModel`. */
export interface NewestModelOptions extends Pick<StateChoice, 'best' | 'round' | 'personal'> {
  /** CPU threads; 1 by default. */
  readonly threads?: number;
  /**
   * Disables quantization. By default, large models' frozen matrices use 8 bits, which generates nearly twice as fast
   * but can change the output.
   */
  readonly exact?: boolean | undefined;
}

/** Which part of a model is to answer: the one that is named, or else the one with the lowest loss on the text. */
export interface PartWish {
  readonly part?: string | undefined;
  readonly text?: string | undefined;
}

interface Computing {
  readonly threads: number;
  readonly exact: boolean;
}

export interface Polling {
  /** The folder is looked into this often at most. */
  readonly lookEveryMs: number;
}

/** A loaded text generator and its tokenizer. */
export interface ReadyModel {
  readonly writer: Writer;
  readonly tokenizer: Tokenizer;
  /** The model's certified round, and its state root in hex; absent for a file. */
  readonly round?: number;
  readonly stateRoot?: string | null;
  /** Of a model with parts: the one that answers, or `trunk`. */
  readonly part?: string;
}

/** A handle for text generation with a model file, or with a run's latest certified round. */
export interface NewestModel {
  /** The name of the run or the file. */
  readonly name: string;
  /** Returns the model of the latest certified round; generation in progress on an older one continues. */
  newest(wish?: PartWish): Promise<ReadyModel>;
  /** The names of the available parts, if any. They share one writer: call it before selecting another part. */
  parts?(): readonly string[];
  /**
   * The model before the first round; absent for a file. It and the newest model replace each other in memory: finish
   * generating with one before asking for the other.
   */
  base?(): Promise<ReadyModel>;
  close(): Promise<void>;
}

/** A file that `exportModel` wrote as the checkpoint that it is, if it is one. */
export function checkpointOf({ model }: ExportedFile): Checkpoint | undefined {
  const merged = mergeAdapters(model);
  const weights = merged.graph.initializers.flatMap(({ name, type, shape, data }): [string, Values][] =>
    type === 'float32' ? [[name, { shape, read: () => data as Float32Array }]] : [],
  );
  const found = checkpointIn(merged, { weights: new Map(weights) });
  return found && { ...found, tokenizer: undefined };
}

/** A model of a folder of Hugging Face, a GGUF file, or a file that `exportModel` wrote. */
async function openFile(file: string, { threads, exact }: Computing): Promise<NewestModel> {
  const ready = async (): Promise<ReadyModel> => {
    const exported = isCheckpoint(file) ? undefined : readExportedModel(file);
    const checkpoint = exported ? checkpointOf(exported) : openCheckpoint(file);
    const tokenizer =
      exported?.tokenizer ?? (checkpoint?.tokenizer ? openTokenizer(checkpoint.tokenizer) : byteTokenizer);
    if (!checkpoint) {
      const model = await createExportedModel(exported as ExportedFile, file);
      return { tokenizer, writer: createWriter(createRereadingModel(model), tokenizer) };
    }
    const model = await createCachedModel(file, checkpoint, { threads, ...storageFor(checkpoint, !exact) });
    return { tokenizer, writer: createWriter(model, tokenizer) };
  };
  const model = await ready();
  const name = statSync(file).isDirectory() || !extname(file) ? modelNameOf(file) : basename(file);
  return { name, newest: async () => model, close: () => model.writer.close() };
}

type Following = Computing & Polling & Pick<NewestModelOptions, 'personal'>;

/** Follows the folder of a peer. */
class FollowedModel implements NewestModel {
  readonly #common: CommonModel;
  readonly #how: Following;
  #ready: (ReadyModel & { readonly round: number }) | undefined;
  /** Where only adapters change, the model that takes newer ones. */
  #adaptable: RememberingModel | undefined;
  #looking: Promise<ReadyModel> | undefined;
  #lookedMs = Number.NEGATIVE_INFINITY;
  /** Settles when the loads so far have ended. */
  #loads: Promise<unknown> = Promise.resolve();
  #hasBase = false;

  constructor(common: CommonModel, how: Following) {
    this.#common = common;
    this.#how = how;
  }

  get name(): string {
    return `${this.#common.run.name}${this.#how.personal ? '-personal' : ''}`;
  }

  newest(): Promise<ReadyModel> {
    this.#looking ??= this.#inTurn(() => this.#look()).finally(() => {
      this.#looking = undefined;
    });
    return this.#looking;
  }

  base(): Promise<ReadyModel> {
    return this.#inTurn(async () => {
      this.#lookedMs = Number.NEGATIVE_INFINITY;
      return this.#ready?.round === 0 ? this.#ready : this.#load(this.#common.base(), true);
    });
  }

  #inTurn(load: () => Promise<ReadyModel>): Promise<ReadyModel> {
    const turn = this.#loads.then(load);
    this.#loads = turn.catch(() => undefined);
    return turn;
  }

  async #look(): Promise<ReadyModel> {
    const now = performance.now();
    if (this.#ready && now - this.#lookedMs < this.#how.lookEveryMs) return this.#ready;
    await this.#common.refresh();
    const state = this.#common.newest();
    this.#lookedMs = now;
    // An amendment reuses the numbers of the rounds that it abandons.
    return this.#ready?.round === state.height && this.#ready.stateRoot === state.stateRoot
      ? this.#ready
      : this.#load(state, false);
  }

  async #load(state: CertifiedModel, isBase: boolean): Promise<ReadyModel> {
    if (isBase !== this.#hasBase && !this.#adaptable) {
      await this.#ready?.writer.close();
      this.#ready = undefined;
    }
    this.#hasBase = isBase;
    const before = this.#ready;
    const writer = await this.#writerOf(state);
    const { tokenizer } = this.#common;
    this.#ready = { writer, tokenizer, round: state.height, stateRoot: state.stateRoot };
    if (before && before.writer !== writer) void before.writer.close();
    return this.#ready;
  }

  async #writerOf(state: CertifiedModel): Promise<Writer> {
    const { tokenizer, run } = this.#common;
    const checkpoint = state.checkpoint({ adapters: 'beside' });
    if (!checkpoint) {
      const context = run.data.kind === 'text' ? run.data.context : 0;
      const model = await createExportedModel({ model: state.onnx(), context, tokenizer }, this.name);
      return createWriter(createRereadingModel(model), tokenizer);
    }
    if (this.#adaptable && this.#ready) {
      this.#adaptable.adapt(checkpoint);
      return this.#ready.writer;
    }
    const stays = checkpoint.adapters !== undefined || (hasPart(checkpoint) && !run.delta.localFrom);
    const model = await createRememberingModel(checkpoint, {
      threads: this.#how.threads,
      ...storageFor(checkpoint, stays && !this.#how.exact),
    });
    this.#adaptable = stays ? model : undefined;
    return createWriter(model, tokenizer);
  }

  async close(): Promise<void> {
    await this.#loads;
    await this.#ready?.writer.close();
    this.#common.close();
  }
}

/**
 * Opens the model of a peer's folder, whose peer may be running, or of a file. Throws as `readCommonModel`,
 * `openCheckpoint` and `readExportedModel`.
 */
export async function followModel(
  place: ModelPlace,
  { threads = 1, best, round, personal, exact = false }: NewestModelOptions = {},
  { lookEveryMs }: Polling = { lookEveryMs: 500 },
): Promise<NewestModel> {
  // Whoever has none hears that before anything else.
  await loadRuntime();
  if ('file' in place) return openFile(place.file, { threads, exact });
  const { readCommonModel } = await import('./common-model.ts');
  const model = new FollowedModel(await readCommonModel(place.directory, { best, round, personal }), {
    personal,
    threads,
    exact,
    lookEveryMs,
  });
  try {
    await model.newest();
    return model;
  } catch (error) {
    await model.close();
    throw error;
  }
}
