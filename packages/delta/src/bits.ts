import { DeltaError } from './errors.ts';

/** Appends bit fields, most significant bit first, to a buffer that the caller has made large enough. */
export class BitWriter {
  readonly bytes: Uint8Array;
  #at: number;
  #pending = 0;
  #pendingBits = 0;

  constructor(bytes: Uint8Array, at: number) {
    this.bytes = bytes;
    this.#at = at;
  }

  /** Writes the low `width` bits of `value`; `width` in [0, 16], higher bits of `value` are zero. */
  write(value: number, width: number): void {
    this.#pending = (this.#pending << width) | value;
    this.#pendingBits += width;
    while (this.#pendingBits >= 8) {
      this.#pendingBits -= 8;
      this.bytes[this.#at++] = this.#pending >>> this.#pendingBits;
    }
    this.#pending &= (1 << this.#pendingBits) - 1;
  }

  /** The number of bits before the next one. */
  get position(): number {
    return 8 * this.#at + this.#pendingBits;
  }

  /** Writes the first `bits` bits of `bytes`. */
  append(bytes: Uint8Array, bits: number): void {
    const whole = Math.floor(bits / 8);
    for (let i = 0; i < whole; i++) this.write(bytes[i] as number, 8);
    if (bits % 8 > 0) this.write((bytes[whole] as number) >>> (8 - (bits % 8)), bits % 8);
  }

  /** Writes `count` ones, then a zero unless `count` is `countMax`. */
  writeUnary(count: number, countMax: number): void {
    let left = count;
    for (; left >= 16; left -= 16) this.write(0xffff, 16);
    if (count < countMax) this.write((2 << left) - 2, left + 1);
    else this.write((1 << left) - 1, left);
  }

  /** Fills the last byte with zero bits; the number of bytes in use. */
  finish(): number {
    if (this.#pendingBits > 0) this.write(0, 8 - this.#pendingBits);
    return this.#at;
  }
}

/** Reads what `BitWriter` wrote; throws `DeltaError` `truncated` instead of reading past the end. */
export class BitReader {
  readonly #bytes: Uint8Array;
  #at: number;
  #pending = 0;
  #pendingBits = 0;

  /** Starts at bit `position`. */
  constructor(bytes: Uint8Array, position: number) {
    this.#bytes = bytes;
    this.#at = Math.floor(position / 8);
    this.read(position % 8);
  }

  /** The number of bits before the next one. */
  get position(): number {
    return 8 * this.#at - this.#pendingBits;
  }

  /** The next `width` bits, in [0, 16]. */
  read(width: number): number {
    while (this.#pendingBits < width) {
      if (this.#at >= this.#bytes.length)
        throw new DeltaError(`delta: ends at byte ${this.#at}, expected more chunks`, {
          code: 'truncated',
          length: this.#at,
        });
      this.#pending = (this.#pending << 8) | (this.#bytes[this.#at++] as number);
      this.#pendingBits += 8;
    }
    this.#pendingBits -= width;
    const value = this.#pending >>> this.#pendingBits;
    this.#pending &= (1 << this.#pendingBits) - 1;
    return value;
  }

  /** The number of ones before the next zero, at most `countMax`. */
  readUnary(countMax: number): number {
    let count = 0;
    while (count < countMax && this.read(1) === 1) count++;
    return count;
  }

  /** The number of bytes in use. Throws `DeltaError` `trailing` unless zero bits fill the last one. */
  finish(): number {
    if (this.#pending !== 0)
      throw new DeltaError(`delta: expected zero bits at the end of byte ${this.#at - 1}`, {
        code: 'trailing',
        length: this.#at,
      });
    return this.#at;
  }
}
