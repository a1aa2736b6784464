import { DeltaError } from './errors.ts';

/** The widest field: with up to 7 bits before it, it lies in one 32-bit word. */
export const fieldBitsMax = 24;

const viewOf = (bytes: Uint8Array): DataView => new DataView(bytes.buffer, bytes.byteOffset, bytes.length);

/** A value and its `width`, at most `fieldBitsMax`, in one integer. */
export const fieldOf = (value: number, width: number): number => (value << 5) | width;

const fewFields = new Int32Array(256);

/** Appends bit fields, most significant bit first, to a zeroed buffer that the caller has made large enough. */
export class BitWriter {
  readonly bytes: Uint8Array;
  readonly #view: DataView;
  #at: number;
  #pending = 0;
  #pendingBits = 0;

  constructor(bytes: Uint8Array, at: number) {
    this.bytes = bytes;
    this.#view = viewOf(bytes);
    this.#at = at;
  }

  /** The number of bits before the next one. */
  get position(): number {
    return 8 * this.#at + this.#pendingBits;
  }

  /** Writes the first `count` of some `fieldOf`. Many at once keep the writer's state in registers. */
  writeFields(fields: Int32Array, count: number): void {
    const view = this.#view;
    const lastWord = this.bytes.length - 4;
    let at = this.#at;
    let pending = this.#pending;
    let bits = this.#pendingBits;
    for (let i = 0; i < count; i++) {
      const field = fields[i] as number;
      pending = (pending << (field & 31)) | (field >> 5);
      bits += field & 31;
      const word = (pending << 1) << (31 - bits);
      if (at <= lastWord) view.setInt32(at, word);
      else for (let byte = 0; 8 * byte < bits; byte++) view.setUint8(at + byte, word >>> (24 - 8 * byte));
      at += bits >> 3;
      bits &= 7;
    }
    this.#at = at;
    this.#pending = pending & 0x7f;
    this.#pendingBits = bits;
  }

  /** Writes the low `width` bits of `value`, whose higher bits are zero. */
  write(value: number, width: number): void {
    fewFields[0] = fieldOf(value, width);
    this.writeFields(fewFields, 1);
  }

  /** Writes the first `bits` bits of `bytes`. */
  append(bytes: Uint8Array, bits: number): void {
    const reader = new BitReader(bytes, 0);
    for (let left = bits; left > 0;) {
      let count = 0;
      for (; left > 0 && count < fewFields.length; left -= fieldBitsMax) {
        const width = Math.min(left, fieldBitsMax);
        fewFields[count++] = fieldOf(reader.read(width), width);
      }
      this.writeFields(fewFields, count);
    }
  }

  /** The number of bytes in use; zero bits fill the last one. */
  finish(): number {
    return this.#at + (this.#pendingBits > 0 ? 1 : 0);
  }
}

/**
 * Reads up to 2³⁰ bits of what `BitWriter` wrote, from any position on; throws `DeltaError` `truncated` instead of
 * reading past the end.
 */
export class BitReader {
  /** From the byte of the first bit on. */
  readonly bytes: Uint8Array;
  readonly #view: DataView;
  readonly #skipped: number;
  readonly #length: number;
  #cursor: number;

  /** Starts at bit `position`. */
  constructor(bytes: Uint8Array, position: number) {
    this.#skipped = Math.floor(position / 8);
    this.bytes = bytes.subarray(this.#skipped, this.#skipped + 2 ** 27 - 1);
    this.#view = viewOf(this.bytes);
    this.#length = this.#view.byteLength;
    this.#cursor = (position % 8) | 0;
  }

  /** The number of bits before the next one. */
  get position(): number {
    return 8 * this.#skipped + this.#cursor;
  }

  /** The same in `bytes`: a small integer. */
  get cursor(): number {
    return this.#cursor;
  }

  /** Moves on to a cursor. */
  seek(cursor: number): void {
    if (cursor > 8 * this.#length) throw this.#truncated();
    this.#cursor = cursor;
  }

  #truncated(): DeltaError {
    const length = this.#skipped + this.#length;
    return new DeltaError(`delta: ends at byte ${length}, expected more chunks`, {
      code: 'truncated',
      length,
    });
  }

  /** An int32 that begins with the `fieldBitsMax` bits at a cursor; zeros follow the end. */
  #peek(cursor: number): number {
    const at = cursor >>> 3;
    return (at + 4 <= this.#length ? this.#view.getInt32(at) : this.#lastBytes(at)) << (cursor & 7);
  }

  #lastBytes(at: number): number {
    let word = 0;
    for (let i = at; i < this.#length; i++) word |= this.#view.getUint8(i) << (24 - 8 * (i - at));
    return word;
  }

  /** The next `width` bits, at most `fieldBitsMax`. */
  read(width: number): number {
    const word = this.#peek(this.#cursor);
    this.seek(this.#cursor + width);
    return (word >>> 1) >>> (31 - width);
  }

  /** The number of bytes in use. Throws `DeltaError` `trailing` unless zero bits fill the last one. */
  finish(): number {
    const length = Math.ceil(this.position / 8);
    if (this.read(-this.#cursor & 7) !== 0)
      throw new DeltaError(`delta: expected zero bits at the end of byte ${length - 1}`, {
        code: 'trailing',
        length,
      });
    return length;
  }
}
