import type { FileMark, ReadFile, TextPiece, TextTaker } from '@murmuration/documents';
import { commitEveryMs, roomCheckMs, turnMs } from '../defaults.ts';
import type { DrawnSegments } from '../split/split.ts';
import type { Ends, SplitColumn } from './column.ts';
import type { FileWriter } from './file-writer.ts';
import type { FilesRead } from './reading-pace.ts';
import { checkRoom } from './room.ts';
import type { StoredFile, TokenStore } from './token-store.ts';

/** Takes the texts of all files into a store, or recalls them. */
export class CorpusTaker<Name extends string = SplitColumn> implements TextTaker {
  /** In the order of the reading. */
  readonly kept: StoredFile<Name>[] = [];
  readonly #store: TokenStore<Name>;
  readonly #writer: FileWriter;
  readonly #abort = new AbortController();
  #starts: Ends<Name>;
  #recalled: StoredFile<Name> | undefined;
  readonly #digests = new Set<string>();
  #heldOutBytes = 0;
  /** The file that is read now, and how much of all was read before it. */
  #reading: { readonly mark: FileMark; readonly beganBytes: number } | undefined;
  /** Whether there was text in it. */
  #isTaken = false;
  #doneBytes = 0;
  readonly #noteEveryMs: number;
  #notedMs = performance.now();
  #turnedMs = performance.now();
  #checkedMs = 0;

  constructor(
    store: TokenStore<Name>,
    /** `heldOutBytes`: held out in other files. */
    writerOf: (heldOutBytes: () => number) => FileWriter,
    noteEveryMs: number = commitEveryMs,
  ) {
    this.#store = store;
    this.#noteEveryMs = noteEveryMs;
    this.#writer = writerOf(() => this.#heldOutBytes);
    this.#starts = store.filesEnd;
  }

  /** Aborted when tokens cannot be kept, with the reason. */
  get signal(): AbortSignal {
    return this.#abort.signal;
  }

  /** What decides the split. */
  get drawn(): DrawnSegments {
    return {
      segments: this.kept.reduce((sum, { segments }) => sum + segments, 0),
      lowest: this.kept.reduce((low, { lowest }) => Math.min(low, lowest), 1),
      highest: this.kept.reduce((high, { highest }) => Math.max(high, highest), 0),
    };
  }

  recall(mark: FileMark): ReadFile | undefined {
    const stored = this.#store.find(mark);
    const isKnown = !stored?.isDouble || this.#digests.has(stored.file.digest);
    this.#recalled = isKnown ? stored : undefined;
    this.#reading = { mark, beganBytes: this.#doneBytes };
    this.#checkedMs = Number.NEGATIVE_INFINITY;
    this.#isTaken = false;
    return this.#recalled?.file;
  }

  take(piece: TextPiece): void | Promise<void> {
    this.#orAbort(() => this.#write(piece));
    if (performance.now() - this.#turnedMs < turnMs) return;
    return new Promise((resolve) =>
      setImmediate(() => {
        this.#turnedMs = performance.now();
        resolve();
      }),
    );
  }

  #write(piece: TextPiece): void {
    if (!this.#isTaken) this.#begin();
    this.#writer.take(piece);
    if (!this.#reading || performance.now() - this.#notedMs < this.#noteEveryMs) return;
    const writer = this.#writer.state;
    if (!writer) return;
    this.#notedMs = performance.now();
    this.#store.noteHalf({ mark: this.#reading.mark, starts: this.#starts, writer });
  }

  /** Goes on in a file that the last process was at, or writes behind those that are whole. */
  #begin(): void {
    this.#isTaken = true;
    const half = this.#reading && this.#store.findHalf(this.#reading.mark);
    if (half) this.#writer.resume(half.writer);
    else this.#store.cut(this.#starts);
  }

  #add(file: ReadFile): StoredFile<Name> {
    const stored = this.#store.add(file, this.#writer.finish(), this.#starts);
    this.#starts = this.#store.ends;
    return stored;
  }

  keep(file: ReadFile): number {
    const recalled = this.#recalled?.file === file ? this.#recalled : undefined;
    const stored = recalled ?? this.#orAbort(() => this.#add(file));
    this.#heldOutBytes += stored.heldOutBytes;
    this.#digests.add(file.digest);
    this.kept.push(stored);
    return stored.tokens;
  }

  drop(double?: ReadFile): void {
    this.#writer.reset();
    if (this.signal.aborted) return;
    this.#orAbort(() => {
      if (this.#isTaken) this.#store.cut(this.#starts);
      if (double && this.#recalled?.file !== double) this.#store.addDouble(double);
    });
  }

  /** Aborts where the disk is too small for the rest of a file, as far as its beginning can tell. */
  noteProgress({ doneBytes }: FilesRead): void {
    this.#doneBytes = doneBytes;
    if (!this.#reading || !this.#isTaken || this.#writer.isBehind) return;
    if (performance.now() - this.#checkedMs < roomCheckMs) return;
    this.#checkedMs = performance.now();
    const { mark, beganBytes } = this.#reading;
    const readBytes = doneBytes - beganBytes;
    const before = Object.values<number>(this.#starts).reduce((sum, end) => sum + end, 0);
    const written = this.#store.size - before;
    const left = readBytes > 0 ? Math.max(0, mark.size - readBytes) * (written / readBytes) : 0;
    this.#orAbort(() =>
      checkRoom(this.#store.directory, this.#store.size, { path: mark.path, written, left }),
    );
  }

  #orAbort<T>(work: () => T): T {
    try {
      return work();
    } catch (error) {
      this.#abort.abort(error);
      throw error;
    }
  }
}
