import { retryMs } from './defaults.ts';

export interface RoomInit {
  /** Bytes that the keeper may still store; unlimited unless given. */
  readonly roomBytes?: (() => number) | undefined;
  /** Called when a download does not fit, and again only after weights were stored. */
  readonly onFull?: (() => void) | undefined;
}

/** What a keeper may still store. Measuring visits every file, so a result serves for a while. */
export class Room {
  readonly #init: RoomInit;
  #measured: { readonly bytes: number; readonly untilMs: number } | undefined;
  #isReported = false;

  constructor(init: RoomInit) {
    this.#init = init;
  }

  fits(bytes: number): boolean {
    const { roomBytes, onFull } = this.#init;
    if (!roomBytes) return true;
    if (!this.#measured || this.#measured.untilMs < performance.now())
      this.#measured = { bytes: roomBytes(), untilMs: performance.now() + retryMs };
    if (bytes <= this.#measured.bytes) return true;
    if (!this.#isReported) onFull?.();
    this.#isReported = true;
    return false;
  }

  noteStored(what: 'offers' | 'weights'): void {
    this.#measured = undefined;
    if (what === 'weights') this.#isReported = false;
  }
}
