import { progressEveryMs } from './defaults.ts';
import type { ReadingOptions } from './formats/reading.ts';

/** Tells how far a reading is, some times a second. */
export class Progress {
  readonly #onProgress: ReadingOptions['onProgress'];
  readonly #totalBytes: number;
  readonly #totalFiles: number;
  #doneBytes = 0;
  #doneFiles = 0;
  #fileBytes = 0;
  #nextMs = 0;

  constructor(totalFiles: number, totalBytes: number, onProgress: ReadingOptions['onProgress']) {
    this.#totalFiles = totalFiles;
    this.#totalBytes = totalBytes;
    this.#onProgress = onProgress;
  }

  /** The file that is read now was read this far; parts of it may be read again. */
  reach(fileBytes: number): void {
    this.#fileBytes = Math.max(this.#fileBytes, fileBytes);
    if (performance.now() >= this.#nextMs) this.#tell();
  }

  /** A file that was found with this size is done. Lets the process do other things from time to time. */
  async finish(fileBytes: number): Promise<void> {
    this.#doneBytes += fileBytes;
    this.#doneFiles++;
    this.#fileBytes = 0;
    const isLast = this.#doneFiles === this.#totalFiles;
    if (performance.now() < this.#nextMs && !isLast) return;
    this.#tell();
    await new Promise(setImmediate);
  }

  #tell(): void {
    this.#nextMs = performance.now() + progressEveryMs;
    this.#onProgress?.({
      doneBytes: Math.min(this.#doneBytes + this.#fileBytes, this.#totalBytes),
      totalBytes: this.#totalBytes,
      doneFiles: this.#doneFiles,
      totalFiles: this.#totalFiles,
    });
  }
}
