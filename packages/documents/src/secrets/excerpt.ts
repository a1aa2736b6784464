import { isUtf8 } from 'node:buffer';

/** The start of the letter that a byte is in. */
export function letterStart(bytes: Buffer, at: number): number {
  let start = Math.max(0, Math.min(at, bytes.length));
  while (start > Math.max(0, at - 3) && ((bytes[start] ?? 0) & 0xc0) === 0x80) start--;
  return start;
}

/** Some bytes as a string, and the way back. Damaged text is read byte by byte, which keeps its offsets. */
export class Excerpt {
  readonly text: string;
  readonly #encoding: 'utf8' | 'latin1';
  #index = 0;
  #offset: number;

  constructor(bytes: Buffer, start: number, end: number) {
    const text = bytes.toString('utf8', start, end);
    this.#encoding = text.includes('\ufffd') && !isUtf8(bytes.subarray(start, end)) ? 'latin1' : 'utf8';
    this.text = this.#encoding === 'utf8' ? text : bytes.toString('latin1', start, end);
    this.#offset = start;
  }

  /** Counts from the index that was asked for last. */
  offsetOf(index: number): number {
    const between = Buffer.byteLength(this.text.substring(this.#index, index), this.#encoding);
    this.#offset += Math.sign(index - this.#index) * between;
    this.#index = index;
    return this.#offset;
  }
}
