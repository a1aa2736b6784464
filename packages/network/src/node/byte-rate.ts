/**
 * What the owner lets cross the line in one direction. Everything that does is counted, also gossip, votes and the DHT;
 * only what is long waits: blobs and ranges of the ledger. So they get what the rest leaves, and no vote waits for them.
 */
import { blobChunkBytes } from '@murmuration/base';
import { pacedBytesMax, pacedBytesMin, pacedLookMs, pacedMs } from '../defaults.ts';
import { waitAtMost } from '../wait-at-most.ts';

export class ByteRate {
  readonly #now: () => number;
  #bytesPerSecond: number | undefined;
  /** What may cross the line now; below 0 once more has. */
  #credit = 0;
  #countedMs = 0;
  #waiting = 0;
  #spareWaiting = 0;
  #spareTurn: Promise<unknown> = Promise.resolve();

  /** `now`: milliseconds that never go back. */
  constructor(now: () => number = () => performance.now()) {
    this.#now = now;
  }

  /** Absent: as much as the line carries. */
  get bytesPerSecond(): number | undefined {
    return this.#bytesPerSecond;
  }

  limit(bytesPerSecond: number | undefined): void {
    if (bytesPerSecond === this.#bytesPerSecond) return;
    this.#bytesPerSecond = bytesPerSecond;
    this.#credit = 0;
    this.#countedMs = this.#now();
  }

  /** So many bytes have crossed the line. */
  spend(bytes: number): void {
    if (this.#bytesPerSecond === undefined) return;
    this.#earn(this.#bytesPerSecond);
    this.#credit -= bytes;
  }

  /** How long to wait before more is sent or asked for. */
  waitMs(): number {
    if (this.#bytesPerSecond === undefined) return 0;
    this.#earn(this.#bytesPerSecond);
    return Math.max(0, (-1_000 * this.#credit) / this.#bytesPerSecond);
  }

  /** Resolves when more may be sent or asked for, or the signal is aborted. Another limit counts at once. */
  async ready(signal: AbortSignal): Promise<void> {
    this.#waiting++;
    for (let ms = this.waitMs(); ms > 0 && !signal.aborted; ms = this.waitMs())
      await waitAtMost(Math.min(Math.ceil(ms), pacedLookMs), signal);
    this.#waiting--;
  }

  /** The same for what may use only the rest of the line: in turns, and while nobody waits in `ready`. */
  async spare(signal: AbortSignal): Promise<void> {
    if (this.#bytesPerSecond === undefined) return;
    this.#spareWaiting++;
    const turn = this.#spareTurn.then(async () => {
      while ((this.waitMs() > 0 || this.#waiting > 0) && !signal.aborted)
        await waitAtMost(Math.min(Math.ceil(this.waitMs()) + 1, pacedLookMs), signal);
    });
    // The next one must see what this one spends.
    this.#spareTurn = turn.then(() => new Promise((resolve) => setImmediate(resolve)));
    await turn;
    this.#spareWaiting--;
  }

  /** Smaller with many turns, so that none of them looks stalled. */
  get sparePieceBytes(): number {
    return Math.max(pacedBytesMin, Math.ceil(this.pieceBytes / (1 + this.#spareWaiting)));
  }

  /** How much to send at once: whoever waits for it must see that it comes. */
  get pieceBytes(): number {
    const bytes = ((this.#bytesPerSecond ?? Number.POSITIVE_INFINITY) * pacedMs) / 1_000;
    return Math.ceil(Math.min(pacedBytesMax, Math.max(pacedBytesMin, bytes)));
  }

  /** How many chunks to ask for at once, when `usual` are without a limit. */
  window(usual: number): number {
    const chunks = (this.#bytesPerSecond ?? Number.POSITIVE_INFINITY) / blobChunkBytes;
    return Math.max(1, Math.min(usual, Math.floor(chunks)));
  }

  #earn(bytesPerSecond: number): void {
    const now = this.#now();
    const earned = (bytesPerSecond * (now - this.#countedMs)) / 1_000;
    this.#credit = Math.min((bytesPerSecond * pacedMs) / 1_000, this.#credit + earned);
    this.#countedMs = now;
  }
}

/** What the owner lets cross the line. */
export interface Rates {
  readonly upBytesPerSecond?: number | undefined;
  readonly downBytesPerSecond?: number | undefined;
}
