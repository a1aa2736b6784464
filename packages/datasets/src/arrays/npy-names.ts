/** Arrays with one number or text for each row, such as a patient's, as NumPy writes them. */
import { badArray, parseNpyDictionary } from './npy.ts';

export interface NpyNames {
  readonly rows: number;
  readonly dataAt: number;
  /** Of each value. */
  readonly bytes: number;
  /** The value that begins there. */
  read(view: DataView, at: number): string | number | bigint;
}

type ReadValue = NpyNames['read'];

const numbers: Readonly<Record<string, ReadValue>> = {
  i1: (view, at) => view.getInt8(at),
  i2: (view, at) => view.getInt16(at, true),
  i4: (view, at) => view.getInt32(at, true),
  i8: (view, at) => view.getBigInt64(at, true),
  u1: (view, at) => view.getUint8(at),
  u2: (view, at) => view.getUint16(at, true),
  u4: (view, at) => view.getUint32(at, true),
  u8: (view, at) => view.getBigUint64(at, true),
  f4: (view, at) => view.getFloat32(at, true),
  f8: (view, at) => view.getFloat64(at, true),
};

/** Letters of 32 bits, then zeros. */
const lettersOf =
  (length: number): ReadValue =>
  (view, at) => {
    const letters = Array.from({ length }, (_, index) => view.getUint32(at + 4 * index, true));
    return String.fromCodePoint(...letters).replace(/\0+$/, '');
  };

const bytesOf =
  (length: number): ReadValue =>
  ({ buffer, byteOffset }, at) =>
    new TextDecoder().decode(new Uint8Array(buffer, byteOffset + at, length)).replace(/\0+$/, '');

/** Reads the beginning of a file as `parseNpyHeader`. Throws `DataError` `bad-array`. */
export function parseNpyNames(bytes: Uint8Array): NpyNames {
  const { description, shape, dataAt } = parseNpyDictionary(bytes);
  const [rows = 0, ...more] = shape;
  if (more.some((size) => size !== 1)) throw badArray('one value for each row', `[${shape}]`);
  const [, kind = '', size = ''] = /^[<|]([iufUS])(\d+)$/.exec(description) ?? [];
  const length = Number(size);
  const number = numbers[`${kind}${size}`];
  if (number) return { rows, dataAt, bytes: length, read: number };
  if (kind === 'U') return { rows, dataAt, bytes: 4 * length, read: lettersOf(length) };
  if (kind === 'S') return { rows, dataAt, bytes: length, read: bytesOf(length) };
  throw badArray('numbers or strings (convert with .astype(str))', JSON.stringify(description));
}
