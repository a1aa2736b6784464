import { CheckpointError } from '../../errors.ts';
import { damagedError } from '../storage/file-bytes.ts';
import type { HeaderCursor } from './header-cursor.ts';

export type MetadataValue = string | number | boolean | readonly (string | number | boolean)[];

/** What a GGUF file says about its model, by key. */
export interface Metadata {
  readonly path: string;
  /** These throw `CheckpointError` `bad-checkpoint` if the value is of another kind. */
  optionalNumber(key: string): number | undefined;
  optionalText(key: string): string | undefined;
  optionalFlag(key: string): boolean | undefined;
  optionalNumbers(key: string): readonly number[] | undefined;
  optionalTexts(key: string): readonly string[] | undefined;
  optionalFlags(key: string): readonly boolean[] | undefined;
  /** One number for each layer, or one for all as a list of one. */
  optionalByLayer(key: string): readonly number[] | undefined;
  /** These throw if there is none, too. */
  number(key: string): number;
  text(key: string): string;
  texts(key: string): readonly string[];
  /** The values whose keys begin with a prefix, by the rest of their keys. */
  under(prefix: string): Metadata;
}

export function createMetadata(
  path: string,
  values: ReadonlyMap<string, MetadataValue>,
  prefix = '',
): Metadata {
  const read =
    <Value extends MetadataValue>(expected: string, holds: (value: MetadataValue) => boolean) =>
    (key: string): Value | undefined => {
      const value = values.get(prefix + key);
      if (value === undefined || holds(value)) return value as Value | undefined;
      throw damagedError(
        path,
        `expected ${expected} for ${prefix}${key}, got ${JSON.stringify(value).slice(0, 40)}`,
      );
    };
  const required =
    <Value>(optional: (key: string) => Value | undefined) =>
    (key: string): Value => {
      const value = optional(key);
      if (value !== undefined) return value;
      throw new CheckpointError(
        `${path}: the metadata key ${prefix}${key} is missing. ` +
          'Use another .gguf file of the model, or its Hugging Face folder.',
        { code: 'bad-checkpoint', path, key: prefix + key },
      );
    };
  const isListOf = (type: string) => (value: MetadataValue) =>
    Array.isArray(value) && value.every((element) => typeof element === type);
  const optionalNumber = read<number>('a number', (value) => typeof value === 'number');
  const optionalNumbers = read<readonly number[]>('a list of numbers', isListOf('number'));
  const optionalText = read<string>('a string', (value) => typeof value === 'string');
  const optionalTexts = read<readonly string[]>('a list of strings', isListOf('string'));
  return {
    path,
    optionalNumber,
    optionalText,
    optionalTexts,
    optionalFlag: read<boolean>('true or false', (value) => typeof value === 'boolean'),
    optionalNumbers,
    optionalByLayer(key) {
      const value = values.get(prefix + key);
      return typeof value === 'number' ? [value] : optionalNumbers(key);
    },
    optionalFlags: read<readonly boolean[]>('a list of booleans', isListOf('boolean')),
    number: required(optionalNumber),
    text: required(optionalText),
    texts: required(optionalTexts),
    under: (inner) => createMetadata(path, values, prefix + inner),
  };
}

/** How a type of values is stored, and the fewest bytes that one takes. */
interface ValueType {
  readonly bytes: number;
  read(cursor: HeaderCursor): string | number | boolean;
}

const fixed = (bytes: number, read: (view: DataView, at: number) => number | boolean): ValueType => ({
  bytes,
  read: (cursor) => cursor.number(bytes, read),
});

/** By their numbers in the format; 9 is a list. */
const types: readonly (ValueType | undefined)[] = [
  fixed(1, (view, at) => view.getUint8(at)),
  fixed(1, (view, at) => view.getInt8(at)),
  fixed(2, (view, at) => view.getUint16(at, true)),
  fixed(2, (view, at) => view.getInt16(at, true)),
  fixed(4, (view, at) => view.getUint32(at, true)),
  fixed(4, (view, at) => view.getInt32(at, true)),
  fixed(4, (view, at) => shortest(view.getFloat32(at, true))),
  fixed(1, (view, at) => view.getUint8(at) !== 0),
  { bytes: 8, read: (cursor) => cursor.string() },
  undefined,
  fixed(8, (view, at) => Number(view.getBigUint64(at, true))),
  fixed(8, (view, at) => Number(view.getBigInt64(at, true))),
  fixed(8, (view, at) => view.getFloat64(at, true)),
];
const listType = 9;

/** The number with the fewest digits that has this `float32`: 0.00001 rather than 0.000009999999747378752. */
function shortest(value: number): number {
  for (let digits = 6; digits < 9; digits++) {
    const rounded = Number(value.toPrecision(digits));
    if (Math.fround(rounded) === value) return rounded;
  }
  return value;
}

export function readValue(path: string, key: string, cursor: HeaderCursor): MetadataValue {
  const number = cursor.uint32();
  const elements = number === listType ? cursor.uint32() : number;
  const type = types[elements];
  if (!type) throw damagedError(path, `${key} has the unknown type ${elements}`);
  if (number !== listType) return type.read(cursor);
  const count = cursor.size();
  cursor.expect(count, type.bytes);
  return Array.from({ length: count }, () => type.read(cursor));
}
