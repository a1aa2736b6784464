import { closeSync, constants, fstatSync, fsyncSync, ftruncateSync, writeSync } from 'node:fs';
import { openWhenFree, readInto } from '@murmuration/system';
import { writtenPieceBytes } from '../defaults.ts';
import { diskError } from '../errors.ts';

/** Of text that is split while it is read: the tokens to train on, the samples among them, the keys of their lines, and what is held out. */
export const splitColumns = ['training', 'spans', 'lines', 'held-out'] as const;
export type SplitColumn = (typeof splitColumns)[number];

/** Where the columns end. */
export type Ends<Name extends string = SplitColumn> = Readonly<Record<Name, number>>;

/** A part of a file, in bytes. */
export interface Extent {
  readonly start: number;
  readonly end: number;
}

/** A file that only grows at its end, or is cut there. Throws `CorpusError` `disk-full`, `disk`. */
export class Column {
  readonly path: string;
  readonly #file: number;
  readonly #waiting = Buffer.allocUnsafe(writtenPieceBytes);
  #waitingBytes = 0;
  #writtenBytes: number;

  constructor(path: string) {
    this.path = path;
    try {
      this.#file = openWhenFree(path, constants.O_RDWR | constants.O_CREAT);
      this.#writtenBytes = fstatSync(this.#file).size;
    } catch (error) {
      throw diskError(error, 'open', path);
    }
  }

  /** What is in it, written or not. */
  get size(): number {
    return this.#writtenBytes + this.#waitingBytes;
  }

  append(values: ArrayBufferView): void {
    const bytes = Buffer.from(values.buffer, values.byteOffset, values.byteLength);
    if (this.#waitingBytes + bytes.length > this.#waiting.length) this.write();
    if (bytes.length > this.#waiting.length) this.#put(bytes);
    else this.#waitingBytes += bytes.copy(this.#waiting, this.#waitingBytes);
  }

  /** Gives the system what waits. */
  write(): void {
    const bytes = this.#waiting.subarray(0, this.#waitingBytes);
    this.#waitingBytes = 0;
    this.#put(bytes);
  }

  cut(size: number): void {
    if (size >= this.#writtenBytes) {
      this.#waitingBytes = size - this.#writtenBytes;
      return;
    }
    this.#waitingBytes = 0;
    try {
      ftruncateSync(this.#file, size);
    } catch (error) {
      throw diskError(error, 'shorten', this.path);
    }
    this.#writtenBytes = size;
  }

  /** Fills `target` from a place in the file on. */
  read(target: ArrayBufferView, start: number): void {
    if (this.#waitingBytes > 0) this.write();
    const bytes = Buffer.from(target.buffer, target.byteOffset, target.byteLength);
    readWhole(this.#file, bytes, start, this.path);
  }

  /** Waits until all of it is on the disk. */
  flush(): void {
    this.write();
    try {
      fsyncSync(this.#file);
    } catch (error) {
      throw diskError(error, 'write', this.path);
    }
  }

  close(): void {
    closeSync(this.#file);
  }

  #put(bytes: Buffer): void {
    try {
      for (let at = 0; at < bytes.length;) {
        const written = writeSync(this.#file, bytes, at, bytes.length - at, this.#writtenBytes);
        at += written;
        this.#writtenBytes += written;
      }
    } catch (error) {
      throw diskError(error, 'write', this.path);
    }
  }
}

/** Throws `CorpusError` `disk`, also where the file ends before. */
export function readWhole(file: number, target: Buffer, start: number, path: string): void {
  try {
    if (readInto(file, target, start) < target.length)
      throw new Error(`expected ${target.length} bytes at ${start}, the file ends before`);
  } catch (error) {
    throw diskError(error, 'read', path);
  }
}
