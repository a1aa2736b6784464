/**
 * The state of a peer's data files, through all sessions and amendments of a process: whether they have changed, and can
 * be trained on. Their protection is checked before an engine reads them, after it has, and when a privacy ledger changes.
 */
import { basename, join } from 'node:path';
import { EngineError, type RunConfig } from '@murmuration/base';
import { dataRevision, eraseRemoved, type LeftFile, passedOverReason } from '@murmuration/datasets';
import { lockFolder, type Store, StoreError } from '@murmuration/store';
import { PeerError } from '../errors.ts';
import type { PeerEvent } from '../events/peer-event.ts';
import type { LimitsWatch } from '../limits/limits-watch.ts';
import { ledgerOf, protectionRevision } from '../privacy/protected-data.ts';
import { DataWatch } from './data-watch.ts';

export interface TrainingDataInit {
  readonly paths: readonly string[];
  /** Whether the peer used them before an upgrade: if all their files are skipped, it still votes. */
  readonly isInherited?: boolean;
  readonly addsNoise: boolean;
  /** No amendment changes the kind of data, or the sites. */
  readonly run: Pick<RunConfig, 'data' | 'sites'>;
  /** Repeats what a start checks of the data, and throws if they must not be trained on. */
  check(): Promise<void>;
}

export interface TrainingDataComponents {
  readonly store: Store;
  readonly limits: Pick<LimitsWatch, 'note'>;
  /** That of the current run. */
  signal(): AbortSignal;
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
  /** The revision of the privacy ledgers at the last check of an open engine. */
  #protection: string | undefined;

  constructor(init: TrainingDataInit, components: TrainingDataComponents) {
    const { store, signal } = components;
    const withSiblings = init.run.data.kind === 'arrays';
    this.#init = init;
    this.#components = components;
    this.#watch = new DataWatch({
      scan: () =>
        dataRevision(init.paths, {
          ignored: [store.directory, ledgerOf(store)],
          withSiblings,
          signal: signal(),
        }),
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
    try {
      if (
        this.isUsable &&
        this.#protection !== undefined &&
        this.#protection !== (await protectionRevision(this.#components.store))
      )
        await this.checkOpened();
    } catch (error) {
      if (!(await this.excuses(error))) throw error;
      return true;
    }
    // The sums of secure aggregation must all be of the same rows.
    if (this.#init.run.sites || !(await this.#watch.look())) return false;
    this.#noteChange();
    return true;
  }

  /** Before each session, while no engine runs. */
  async prepare(): Promise<void> {
    const { directory } = this.#components.store;
    if (this.#state === 'first' || this.#state === 'changed') await this.#watch.accept();
    else if (this.isUsable && !this.#init.run.sites && (await this.#watch.accept())) this.#noteChange();
    await eraseRemoved(join(directory, 'engine', 'texts'));
    await eraseInBaseline(join(directory, 'alone'));
    if (this.isUsable) await this.#init.check();
  }

  /** When an engine has read the files, which may take hours, and before it uses them. Throws as `check`. */
  async checkOpened(): Promise<void> {
    if (this.#init.addsNoise) return;
    this.#protection = await protectionRevision(this.#components.store);
    await this.#init.check();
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

  /** Whether a change of the files or their protection, or an upgrade, explains the error that would end the peer. Then the next session can open. */
  async excuses(error: unknown): Promise<boolean> {
    if (this.#init.run.sites || this.#components.signal().aborted) return false;
    if (error instanceof PeerError && error.code === 'data-protected') return this.#pause(error);
    const isOfEngine = error instanceof EngineError;
    const isOfUpgrade = this.#init.isInherited && isOfEngine && Number(error.facts.skippedFiles) > 0;
    if ((this.#state === 'first' && !isOfUpgrade) || !this.isUsable) return false;
    // Arrays and images are read in place, so the engine may meet a change before the watch does.
    if (isOfEngine && this.#state !== 'changed' && (await this.#watch.accept())) {
      this.#noteChange();
      return true;
    }
    const isOfSamples = this.#state === 'reloaded' && isOfEngine && sampleErrors.includes(error.code);
    if (this.#state !== 'changed' && !isOfSamples && !isOfUpgrade) return false;
    return this.#pause(error as Error);
  }

  #pause({ message }: Error): true {
    const { limits, onEvent } = this.#components;
    this.#state = 'unusable';
    onEvent({ kind: 'data-unusable', reason: message });
    limits.note({ reason: 'data' }, true);
    return true;
  }

  #noteChange(): void {
    this.#state = 'changed';
    this.#components.onEvent({ kind: 'data-changed' });
  }
}
