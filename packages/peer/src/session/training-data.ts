/** The state of a peer's data files from one session to the next: whether they have changed, and can be trained on. */
import { basename, join } from 'node:path';
import { EngineError, type RunConfig } from '@murmuration/base';
import { dataRevision, eraseRemoved, type LeftFile, passedOverReason } from '@murmuration/datasets';
import { lockFolder, type Store, StoreError } from '@murmuration/store';
import type { PeerEvent } from '../events/peer-event.ts';
import type { LimitsWatch } from '../limits/limits-watch.ts';
import { ledgerOf } from '../privacy/protected-data.ts';
import { DataWatch } from './data-watch.ts';

export interface TrainingDataInit {
  readonly paths: readonly string[];
  /** Whether the peer used them before an upgrade: if all their files are skipped, it still votes. */
  readonly isInherited?: boolean;
  readonly run: Pick<RunConfig, 'data' | 'sites'>;
  /** Repeats what a start checks of the data, and throws if they must not be trained on. */
  check(): Promise<void>;
}

export interface TrainingDataComponents {
  readonly store: Store;
  readonly limits: Pick<LimitsWatch, 'note'>;
  readonly signal: AbortSignal;
  readonly onEvent: (event: PeerEvent) => void;
}

/** Errors that show only when a sample is drawn, long after the files were opened. */
const sampleErrors: readonly string[] = ['bad-samples', 'bad-data-path'];

/** `murmur alone` has a token cache of its own, and holds its lock while it trains on it. */
async function eraseInBaseline(folder: string): Promise<void> {
  try {
    await eraseRemoved(join(folder, 'engine', 'texts'), () => lockFolder(folder));
  } catch (error) {
    if (!(error instanceof StoreError && error.code === 'locked')) throw error;
  }
}

export class TrainingData {
  readonly #init: TrainingDataInit;
  readonly #components: TrainingDataComponents;
  readonly #watch: DataWatch;
  /** `first`: the files of the start are being opened. `changed`: others are. `reloaded`: others are open. */
  #state: 'first' | 'loaded' | 'changed' | 'reloaded' | 'unusable' = 'first';
  #left = new Set<string>();

  constructor(init: TrainingDataInit, components: TrainingDataComponents) {
    const { store, signal } = components;
    const withSiblings = init.run.data.kind === 'arrays';
    this.#init = init;
    this.#components = components;
    this.#watch = new DataWatch({
      scan: () =>
        dataRevision(init.paths, { ignored: [store.directory, ledgerOf(store)], withSiblings, signal }),
      now: () => performance.now(),
    });
  }

  get revision(): string {
    return this.#watch.revision;
  }

  get isChanging(): boolean {
    return this.#watch.isPending;
  }

  /** If not, the peer only follows the run and votes, until the files change again. */
  get isUsable(): boolean {
    return this.#state !== 'unusable';
  }

  /** To be called now and then; true when the next session is due. */
  async look(): Promise<boolean> {
    // The sums of secure aggregation must all be of the same rows.
    if (this.#init.run.sites || !(await this.#watch.look())) return false;
    this.#noteChange();
    return true;
  }

  /** Before each session, while no engine runs. */
  async prepare(): Promise<void> {
    const { directory } = this.#components.store;
    if (this.#state === 'first') await this.#watch.accept();
    await eraseRemoved(join(directory, 'engine', 'texts'));
    await eraseInBaseline(join(directory, 'alone'));
    if (this.#state !== 'first' && this.isUsable) await this.#init.check();
  }

  /** Text files that cannot be read are skipped, and the others are trained on. */
  noteLeft(left: readonly LeftFile[]): void {
    const isNews = ({ path }: LeftFile): boolean =>
      !this.#left.has(path) && !passedOverReason(basename(path));
    const [first, ...others] = this.#state === 'changed' ? left.filter(isNews) : [];
    this.#left = new Set(left.map(({ path }) => path));
    if (first) this.#components.onEvent({ kind: 'files-skipped', count: 1 + others.length, ...first });
  }

  noteOpened(tookMs: number): void {
    if (this.#state === 'first') this.#state = 'loaded';
    if (this.#state !== 'changed') return;
    this.#state = 'reloaded';
    this.#watch.noteLoad(tookMs);
    this.#components.limits.note({ reason: 'data' }, false);
  }

  /** Whether a change of the files, or an upgrade, explains the error that would end the peer. Then the next session can open. */
  async excuses(error: unknown): Promise<boolean> {
    const { limits, signal, onEvent } = this.#components;
    if (this.#init.run.sites) return false;
    const isOfEngine = error instanceof EngineError;
    const isOfUpgrade = this.#init.isInherited && isOfEngine && Number(error.facts.skippedFiles) > 0;
    if (signal.aborted || (this.#state === 'first' && !isOfUpgrade) || !this.isUsable) return false;
    // Arrays and images are read in place, so the engine may meet a change before the watch does.
    if (isOfEngine && this.#state !== 'changed' && (await this.#watch.accept())) {
      this.#noteChange();
      return true;
    }
    const isOfSamples = this.#state === 'reloaded' && isOfEngine && sampleErrors.includes(error.code);
    if (this.#state !== 'changed' && !isOfSamples && !isOfUpgrade) return false;
    this.#state = 'unusable';
    onEvent({ kind: 'data-unusable', reason: (error as Error).message });
    limits.note({ reason: 'data' }, true);
    return true;
  }

  #noteChange(): void {
    this.#state = 'changed';
    this.#components.onEvent({ kind: 'data-changed' });
  }
}
