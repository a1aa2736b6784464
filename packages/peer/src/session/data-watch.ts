/**
 * Notices that the data files differ from those that were loaded. It polls their metadata, because file system events
 * do not work on network shares, and need a watch for each folder.
 */
import { dataScanEveryMs, dataScanShare, dataSettleMaxMs, dataSettleMs, reloadShare } from '../defaults.ts';

export interface DataWatchComponents {
  /** A digest of the files' metadata. */
  scan(): Promise<string>;
  now(): number;
}

export class DataWatch {
  readonly #components: DataWatchComponents;
  #revision = '';
  /** What the last scan found, and since when the files have differed from `revision`. */
  #pending: { readonly revision: string; readonly sinceMs: number } | undefined;
  #nextScanMs = Number.POSITIVE_INFINITY;
  #nextReloadMs = 0;

  constructor(components: DataWatchComponents) {
    this.#components = components;
  }

  /** Of the files that were loaded last. */
  get revision(): string {
    return this.#revision;
  }

  /** Whether a change has been seen, and is not due yet. */
  get isPending(): boolean {
    return this.#pending !== undefined;
  }

  /** Takes the files as they are now for the loaded ones. Returns whether they have changed. */
  async accept(): Promise<boolean> {
    const before = this.#revision;
    this.#revision = await this.#scan();
    this.#pending = undefined;
    return this.#revision !== before;
  }

  /** Files that change all the time must leave time to train. */
  noteLoad(tookMs: number): void {
    this.#nextReloadMs = this.#components.now() + Math.min(dataSettleMaxMs, tookMs / reloadShare);
  }

  /** To be called now and then. True once for each change, when the files are stable or have kept changing too long. */
  async look(): Promise<boolean> {
    const { now } = this.#components;
    if (now() < this.#nextScanMs) return false;
    const startedMs = now();
    const [before, revision] = [this.#pending, await this.#scan()];
    this.#pending = undefined;
    if (revision === this.#revision) return false;
    const sinceMs = before?.sinceMs ?? now();
    const isStable = revision === before?.revision || now() - sinceMs >= dataSettleMaxMs;
    if (isStable && now() >= this.#nextReloadMs) {
      this.#revision = revision;
      return true;
    }
    this.#pending = { revision, sinceMs };
    this.#nextScanMs = now() + Math.max(dataSettleMs, now() - startedMs);
    return false;
  }

  async #scan(): Promise<string> {
    const { scan, now } = this.#components;
    const startedMs = now();
    this.#nextScanMs = Number.POSITIVE_INFINITY;
    try {
      return await scan();
    } finally {
      this.#nextScanMs = now() + Math.max(dataScanEveryMs, (now() - startedMs) / dataScanShare);
    }
  }
}
