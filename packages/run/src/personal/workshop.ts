/** The folder `personal` of a data directory: its models, and the engine that makes them. Nothing else is written. */

import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import {
  dataSettingsOf,
  EngineError,
  encodeCbor,
  fineTunesText,
  isMultiLabel,
  sha256,
} from '@murmuration/base';
import { dataRevision } from '@murmuration/documents';
import type { FullEngine } from '@murmuration/engine';
import { classesOf, readModel, withOnlyClasses, writeModel } from '@murmuration/graph';
import { ledgerOf, personalFolder } from '@murmuration/peer';
import { type Recipe, recipeOf } from '@murmuration/recipe';
import { lockFolder, type Store, StoreError } from '@murmuration/store';
import { type LocalModel, localModelAt, readVector, recordLocalModel, removeTree } from '@murmuration/system';
import { generationThreads } from '../chat/chosen-model.ts';
import { badOption, RunError } from '../errors.ts';
import { countClasses } from '../prepare/count-classes.ts';
import { type LonePeer, lonePeerOf, openLoneEngine } from './baseline/lone-engine.ts';
import { type FineTuneInit, fineTune, personalRunOf } from './fine-tune.ts';
import type { PersonalOptions } from './personal.ts';

/** Raise it when the same inputs give another model, so that stored ones are outdated. */
const method = 2;

interface Tuned {
  /** A hash of all that the model follows from. */
  readonly inputs: string;
  readonly steps: number;
}

interface Order<Facts> {
  readonly kind: 'personal' | 'alone';
  readonly path: string;
  /** The hashes of the models that `starts` returns. It is called only if the stored model is outdated. */
  readonly from: readonly string[];
  starts(scratch: string): Promise<readonly LocalModel[]>;
  /** Stored with the model. */
  readonly facts: Facts;
}

type Work<Result> = (
  engine: FullEngine,
  opened: Pick<FineTuneInit, 'run' | 'state'> & { readonly scratch: string },
) => Promise<Result>;

/** The command names no training data, and its own `--data` are test data. */
function nameTrainingData(error: unknown): never {
  if (!(error instanceof EngineError && error.code === 'bad-data-path')) throw error;
  throw new RunError(
    `The personal model needs this peer's training data. ${error.message} If they have moved, run \`murmur start --data PATH\`, and stop it once it has read them.`,
    { code: 'bad-file' },
    { cause: error },
  );
}

/** A graph that leaves the classes of other sites alone. Nothing unless a classifier's data lack a class. */
async function graphForOwnClasses({ store, run, config }: LonePeer): Promise<Uint8Array | undefined> {
  const { data } = run;
  const bytes = (data.kind === 'table' || data.kind === 'arrays') && (await store.getBlob(run.model.graph));
  const graph = bytes && readModel(bytes);
  if (!graph || !(classesOf(graph) || isMultiLabel(data))) return undefined;
  const counts = await countClasses({ graph, data }, config.data, dataSettingsOf(config));
  const isPresent = counts.map((count) => count > 0);
  return isPresent.includes(false) ? writeModel(withOnlyClasses(graph, isPresent)) : undefined;
}

export class Workshop {
  readonly peer: LonePeer;
  readonly #options: PersonalOptions;
  readonly #rule: Recipe['personal'];

  /** Throws `RunError` `no-data`, `bad-option`. */
  constructor(store: Store, named: Pick<LonePeer, 'run' | 'runId'>, options: PersonalOptions) {
    if (named.run.delta.localFrom !== undefined)
      throw badOption(
        `Cannot train a personal model in ${store.directory}: its run has local parts, so this peer's model is its own already. Omit --personal.`,
      );
    const { config, ...peer } = lonePeerOf(store, named);
    // --privacy overrides a saved consent to memorizing.
    const declines = config.privacy || (fineTunesText(named.run) && !config.memorize);
    this.peer = { ...peer, config: declines ? { ...config, memorize: false } : config };
    this.#options = options;
    this.#rule = recipeOf(named.run, this.peer.config).personal;
  }

  /** The stored model, or a new one if that is outdated or damaged. */
  async tuned<Facts>({ kind, path, from, starts, facts }: Order<Facts>): Promise<LocalModel & Tuned & Facts> {
    const inputs = await this.#inputsWith(from);
    const stored = localModelAt<Tuned & Facts>(path);
    if (stored?.inputs === inputs && this.isIntact(stored)) return stored;
    const { signal, onProgress } = this.#options;
    onProgress?.({ kind, share: 0 });
    const graph =
      kind === 'personal' ? await graphForOwnClasses(this.peer).catch(nameTrainingData) : undefined;
    return this.withEngine(async (engine, { scratch, ...opened }) => {
      // The outdated model may contain records that the owner has erased.
      removeTree(`${path}.json`);
      const made = await fineTune(
        {
          ...opened,
          rule: this.#rule,
          starts: await starts(scratch),
          mayMemorize: this.peer.config.memorize !== false,
          lacksClasses: graph !== undefined,
          path,
          signal,
          onProgress: (share) => onProgress?.({ kind, share }),
        },
        engine,
      );
      const model = { ...facts, ...made, inputs, path };
      recordLocalModel(model);
      return model;
    }, graph);
  }

  isIntact({ path, tensors }: LocalModel): boolean {
    try {
      return Boolean(readVector(path, this.peer.run.initial.parameters, tensors));
    } catch (error) {
      if (error instanceof EngineError) return false;
      throw error;
    }
  }

  /** A fresh engine, whose folder is removed afterwards: it holds the tokens of the data. */
  async withEngine<Result>(work: Work<Result>, graph?: Uint8Array): Promise<Result> {
    const { threads = generationThreads(), signal, onProgress } = this.#options;
    const scratch = join(personalFolder(this.peer.store.directory), 'engine');
    const run = personalRunOf(this.peer.run, this.#rule);
    const lock = this.#lock();
    try {
      removeTree(scratch);
      const { engine, state } = await openLoneEngine(
        { ...this.peer, run },
        {
          directory: scratch,
          threads,
          signal,
          onReading: (progress) => onProgress?.({ kind: 'reading', progress }),
        },
        graph,
      ).catch(nameTrainingData);
      return await work(engine, { run, state, scratch }).finally(() => engine.close());
    } catch (error) {
      signal?.throwIfAborted();
      throw error;
    } finally {
      removeTree(scratch);
      lock.release();
    }
  }

  #lock(): ReturnType<typeof lockFolder> {
    const { directory } = this.peer.store;
    mkdirSync(personalFolder(directory), { recursive: true, mode: 0o700 });
    try {
      return lockFolder(personalFolder(directory));
    } catch (error) {
      if (!(error instanceof StoreError && error.code === 'locked')) throw error;
      throw new RunError(
        `Cannot train the personal model of ${directory}: another process is working on it. Wait until that has finished.`,
        { code: 'not-stopped' },
        { cause: error },
      );
    }
  }

  async #inputsWith(from: readonly string[]): Promise<string> {
    const { store, run, runId, config } = this.peer;
    const revision = await dataRevision(config.data, {
      ignored: [store.directory, ledgerOf(store)],
      withSiblings: ['arrays', 'speech'].includes(run.data.kind),
      text: run.data.kind === 'text' ? config : undefined,
    });
    const { data, privacy, set } = config;
    const all = [method, from, runId, revision, data, dataSettingsOf(config), privacy, set, this.#rule];
    return sha256(encodeCbor(JSON.stringify(all))).toHex();
  }
}
