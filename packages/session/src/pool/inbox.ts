/** R705: Volunteers' deltas, from their arrival at a host until a final block has the delta that they were merged into. */
import type { Cid, PeerId } from '@murmuration/base';
import type { PooledDelta } from './ports.ts';

interface Merge {
  /** The host's delta; absent once that has expired, and until the next one carries its work. */
  blob: Cid | undefined;
  readonly deltas: readonly PooledDelta[];
}

export class Inbox {
  readonly #lateHeights: number;
  /** The final blocks on which a delta may build. */
  readonly #bases = new Map<Cid, number>();
  #waiting: PooledDelta[] = [];
  #merges: Merge[] = [];

  constructor(lateHeights: number) {
    this.#lateHeights = lateHeights;
  }

  heightOf(base: Cid): number | undefined {
    return this.#bases.get(base);
  }

  noteFinal(block: Cid, height: number): void {
    this.#bases.set(block, height);
    for (const [base, at] of this.#bases) if (at <= height - this.#lateHeights) this.#bases.delete(base);
    this.#waiting = this.#waiting.filter(({ base }) => this.#bases.has(base));
  }

  get waiting(): readonly PooledDelta[] {
    return this.#waiting;
  }

  add(delta: PooledDelta): void {
    this.#waiting.push(delta);
  }

  dropAuthor(peer: PeerId): void {
    this.#waiting = this.#waiting.filter(({ author }) => author !== peer);
  }

  take(): readonly PooledDelta[] {
    return this.#waiting.splice(0);
  }

  noteMerged(blob: Cid, deltas: readonly PooledDelta[]): void {
    for (const merge of this.#merges) merge.blob ??= blob;
    this.#merges = [...this.#merges.slice(-this.#lateHeights), { blob, deltas }];
  }

  noteExpired(blob: Cid): void {
    for (const merge of this.#merges) if (merge.blob === blob) merge.blob = undefined;
  }

  /** Removes and returns what was merged into any of a final block's deltas. */
  takeCertified(blobs: readonly Cid[]): readonly PooledDelta[] {
    const certified = this.#merges.filter(({ blob }) => blob && blobs.includes(blob));
    this.#merges = this.#merges.filter((merge) => !certified.includes(merge));
    return certified.flatMap(({ deltas }) => deltas);
  }
}
