/**
 * The state of a peer's data files, through all sessions and amendments of a process: whether they have changed, and can
 * be trained on. Their protection is checked before an engine reads them, after it has, and when a privacy ledger changes.
 */

import { basename, join } from 'node:path';
import { EngineError } from '@murmuration/base';
import { eraseRemoved } from '@murmuration/datasets';
import { dataRevision, isUnread, type LeftFile, passedOverReason } from '@murmuration/documents';
import { lockFolder, StoreError } from '@murmuration/store';
import { heldFileOf, readErrorOf, watcherOf } from '@murmuration/system';
import { PeerError } from '../errors.ts';
import type { LimitsWatch } from '../limits/limits-watch.ts';
import { savedConfig, trainsWith } from '../peer-config.ts';
import { ledgerOf, protectionRevision } from '../privacy/protected-data.ts';
import type { ProcessScope } from '../running/process-scope.ts';
import { DataWatch } from './data-watch.ts';
import { UnreadFiles } from './unread-files.ts';

const checked: unique symbol = Symbol('checked');

/** A revision of the data files that may be trained on. Only `TrainingData.prepare` can make one. */
export interface CheckedData {
  readonly [checked]: true;
  readonly paths: string[];
  readonly revision: string;
  readonly isTrainedOn: boolean;
  /** When an engine has read the files, which may take hours, and before it uses them. Throws if it must not. */
  checkAgain(): Promise<void>;
}

interface TrainingDataComponents extends ProcessScope {
  readonly rest: Pick<LimitsWatch, 'note'>;
  checkFiles(): void;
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
  readonly #check: () => Promise<void>;
  readonly #components: TrainingDataComponents;
  readonly #watch: DataWatch;
  readonly #unread: UnreadFiles;
  /** Whether the peer has used the same paths before. */
  readonly #resumes: boolean;
  /** The file for whose release training is paused. */
  #held: string | undefined;
  /** `first`: the files of the start are being opened. `changed`: others are. `reloaded`: others are open. */
  #state: 'first' | 'loaded' | 'changed' | 'reloaded' | 'unusable' = 'first';
  /** Whether the next session is due. One that opened during a scan may have read the files before they changed. */
  isStale = false;
  #left = new Set<string>();
  /** The revision of the privacy ledgers at the last check of an open engine. */
  #protection: string | undefined;

  /** `check` repeats what a start checks of the data, and throws if they must not be trained on. */
  constructor(check: () => Promise<void>, components: TrainingDataComponents) {
    const { store, config, clock, life, settings } = components;
    this.#check = check;
    this.#components = components;
    this.#resumes = config.data.every((path) => savedConfig(store).data?.includes(path));
    this.#unread = new UnreadFiles({
      canRead: async (path) => !(await readErrorOf(path)),
      now: () => clock.now(),
    });
    this.#watch = new DataWatch({
      scan: () =>
        dataRevision(config.data, {
          ignored: [store.directory, ledgerOf(store)],
          withSiblings: ['arrays', 'speech'].includes(settings()?.data.kind ?? ''),
          text: settings()?.data.kind === 'text' ? config : undefined,
          signal: life.signal,
        }),
      now: () => clock.now(),
    });
  }

  /** The sums of secure aggregation must all be of the same rows. */
  get #isFrozen(): boolean {
    return this.#components.settings()?.sites !== undefined;
  }

  get isChanging(): boolean {
    return this.#watch.isPending;
  }

  /** If not, the peer only follows the run and votes, until the files change again. */
  get isUsable(): boolean {
    return this.#state !== 'unusable';
  }

  /** To be called now and then. */
  async look(): Promise<void> {
    if (this.#held) watcherOf(this.#components.store.directory)?.onHeld(this.#held);
    if (await this.#hasChanged()) this.isStale = true;
  }

  async #hasChanged(): Promise<boolean> {
    try {
      if (
        this.isUsable &&
        this.#protection !== undefined &&
        this.#protection !== (await protectionRevision(this.#components.store))
      )
        await this.#checkOpened();
    } catch (error) {
      const held = heldFileOf(error);
      if (held) this.pauseFor(held);
      else if (!(await this.excuses(error))) throw error;
      return true;
    }
    if (this.#isFrozen || !((await this.#watch.look()) || (await this.#unread.look()))) return false;
    this.#noteChange();
    return true;
  }

  /** Before each session, while no engine runs. Returns nothing while the data are unusable. */
  async prepare(): Promise<CheckedData | undefined> {
    const { store, config } = this.#components;
    this.isStale = false;
    if (this.#state === 'first' || this.#state === 'changed') await this.#watch.accept();
    else if (this.isUsable && !this.#isFrozen && (await this.#watch.accept())) this.#noteChange();
    try {
      await eraseRemoved(join(store.directory, 'engine', 'texts'));
      await eraseInBaseline(join(store.directory, 'alone'));
    } catch (error) {
      // The session after the release erases them.
      if (!this.#held || !heldFileOf(error)) throw error;
    }
    if (!this.isUsable) return undefined;
    this.#components.checkFiles();
    await this.#check();
    return {
      [checked]: true,
      paths: config.data,
      revision: this.#watch.revision,
      isTrainedOn: trainsWith(config),
      checkAgain: async () => {
        this.#components.checkFiles();
        await this.#checkOpened();
      },
    };
  }

  async #checkOpened(): Promise<void> {
    if (this.#components.config.privacy) return;
    this.#protection = await protectionRevision(this.#components.store);
    await this.#check();
  }

  /** Text files that cannot be read are skipped, and the others are trained on. */
  noteLeft(left: readonly LeftFile[]): void {
    const isNews = ({ path }: LeftFile): boolean =>
      !this.#left.has(path) && !passedOverReason(basename(path));
    const unread = left.filter(isUnread);
    const [first, ...others] = (this.#state === 'changed' ? left : unread).filter(isNews);
    this.#unread.set(unread.map(({ path }) => path));
    this.#left = new Set(left.map(({ path }) => path));
    if (first)
      this.#components.onEvent({
        kind: 'files-skipped',
        count: 1 + others.length,
        path: first.path,
        reason: first.reason,
      });
  }

  noteOpened(tookMs: number): void {
    if (this.isUsable && this.#left.size === 0) this.#unread.set([]);
    if (this.#state === 'first') this.#state = 'loaded';
    if (this.#state !== 'changed') return;
    this.#state = 'reloaded';
    this.#watch.noteLoad(tookMs);
    this.#components.rest.note({ reason: 'data' }, false);
  }

  /** Whether a change of the files or their protection explains the error that would end the peer. Then the next session can open. */
  async excuses(error: unknown): Promise<boolean> {
    if (this.#isFrozen || this.#components.life.signal.aborted) return false;
    if (error instanceof PeerError && ['data-protected', 'restriction-lapsed'].includes(error.code))
      return this.#pause(error);
    const isOfEngine = error instanceof EngineError;
    if (this.#state === 'first' || !this.isUsable) return false;
    // Arrays and images are read in place, so the engine may meet a change before the watch does.
    if (isOfEngine && this.#state !== 'changed' && (await this.#watch.accept())) {
      this.#noteChange();
      return true;
    }
    const isOfSamples = this.#state === 'reloaded' && isOfEngine && sampleErrors.includes(error.code);
    if (this.#state !== 'changed' && !isOfSamples) return false;
    return this.#pause(error as Error);
  }

  /** Returns whether the next session can do without a held file, by only following the run until its release. */
  pauseFor(held: string): boolean {
    if (this.#isFrozen || !this.isUsable || (this.#state === 'first' && !this.#resumes)) return false;
    this.#state = 'unusable';
    this.#held = held;
    this.#unread.set([held]);
    return true;
  }

  #pause({ message, code }: Error & { readonly code?: string }): true {
    const { rest, onEvent } = this.#components;
    this.#state = 'unusable';
    onEvent({ kind: 'data-unusable', reason: message, code });
    rest.note({ reason: 'data' }, true);
    return true;
  }

  #noteChange(): void {
    this.#held = undefined;
    this.#state = 'changed';
    this.#components.onEvent({ kind: 'data-changed' });
  }
}
