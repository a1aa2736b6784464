import type { IndexedFile } from './blob-index.ts';
import { snapshotReadBytesPerMs, snapshotReadMs, snapshotsReadMax } from './defaults.ts';

/**
 * Which old snapshots stay though newer ones have come: those that others are downloading, or whoever has a slow line
 * would begin anew for ever; and small ones that are young, since in a fast run a newcomer hears of a state only when
 * the next ones are there.
 */
export class SnapshotReaders {
  /** When a snapshot was last read; ahead of the clock by the time that a large one stays longer. */
  readonly #readMs = new Map<string, number>();
  readonly #adoptedMs = new Map<string, number>();
  readonly #now: () => number;
  readonly #bytesMax: number;

  /** `bytesMax`: of small snapshots that stay because they are young. */
  constructor(now: () => number, bytesMax: number) {
    this.#now = now;
    this.#bytesMax = bytesMax;
  }

  noteRead({ path, size, isSnapshot }: IndexedFile): void {
    if (isSnapshot)
      this.#readMs.set(path, this.#now() + Math.max(0, size / snapshotReadBytesPerMs - snapshotReadMs));
  }

  noteAdopted({ path }: IndexedFile): void {
    this.#adoptedMs.set(path, this.#now());
  }

  /** Of snapshots that are too many, those that may go; newest first. */
  unused(surplus: readonly IndexedFile[]): IndexedFile[] {
    const isLate = this.#now() - snapshotReadMs;
    for (const times of [this.#readMs, this.#adoptedMs])
      for (const [path, atMs] of times) if (atMs < isLate) times.delete(path);
    const read = surplus.filter(({ path }) => this.#readMs.has(path)).slice(0, snapshotsReadMax);
    let bytes = 0;
    const young = surplus.filter(({ path, size }) => {
      bytes += size;
      return this.#adoptedMs.has(path) && bytes <= this.#bytesMax;
    });
    return surplus.filter((file) => !read.includes(file) && !young.includes(file));
  }
}
