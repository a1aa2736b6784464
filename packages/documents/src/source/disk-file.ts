import { closeSync, fstatSync, openSync, read, readSync } from 'node:fs';
import { promisify } from 'node:util';
import { probeBytes, readBytes } from '../defaults.ts';
import { LeftOut } from '../errors.ts';

/** An open file, as long as it was when it was opened: what is written to its end afterwards is not read. */
export class DiskFile {
  readonly size: number;
  readonly modifiedMs: number;
  /** The first `probeBytes`. */
  readonly head: Buffer;
  readonly #file: number;
  readonly #onRead: (end: number) => void;
  /** Closing a file while something is read of it could read from another one. */
  readonly #reading = new Set<Promise<Buffer>>();

  /** Throws the system's errors. `onRead` is told how far the file was read. */
  constructor(path: string | Buffer, onRead: (end: number) => void = () => undefined) {
    this.#file = openSync(path, 'r');
    this.#onRead = onRead;
    const { size, mtimeMs } = fstatSync(this.#file);
    this.size = size;
    this.modifiedMs = mtimeMs;
    const head = Buffer.allocUnsafe(Math.min(probeBytes, size));
    try {
      this.head = head.subarray(0, readSync(this.#file, head, 0, head.length, 0));
    } catch (error) {
      closeSync(this.#file);
      throw error;
    }
  }

  /** Throws `LeftOut` if the file has become shorter. */
  async read(start: number, end: number): Promise<Buffer> {
    const reading = this.#read(start, end);
    this.#reading.add(reading);
    try {
      return await reading;
    } finally {
      this.#reading.delete(reading);
      this.#onRead(end);
    }
  }

  async #read(start: number, end: number): Promise<Buffer> {
    const bytes = Buffer.allocUnsafeSlow(end - start);
    for (let at = 0; at < bytes.length;) {
      const { bytesRead } = await promisify(read)(this.#file, bytes, at, bytes.length - at, start + at);
      if (bytesRead === 0) throw new LeftOut('truncated while it was read');
      at += bytesRead;
    }
    return bytes;
  }

  /** While one chunk is used, the next one is read. Throws the signal's reason once it is told to end. */
  async *chunks(start: number, signal?: AbortSignal): AsyncGenerator<Buffer> {
    const readFrom = (from: number): Promise<Buffer> | undefined => {
      if (from >= this.size) return undefined;
      const chunk = this.read(from, Math.min(from + readBytes, this.size));
      chunk.catch(() => undefined);
      return chunk;
    };
    let at = start;
    if (at < this.head.length) {
      yield this.head.subarray(at);
      at = this.head.length;
    }
    for (let next = readFrom(at); next; at += readBytes) {
      const chunk = await next;
      next = readFrom(at + readBytes);
      signal?.throwIfAborted();
      yield chunk;
    }
  }

  async close(): Promise<void> {
    await Promise.allSettled(this.#reading);
    closeSync(this.#file);
  }
}
