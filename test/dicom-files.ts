/** Small DICOM files, in explicit little endian. */

/** By tag: the value representation, and a text, a 16-bit number, bytes or the items of a sequence. */
export type Fields = Readonly<
  Record<string, readonly [string, string | number | Uint8Array | readonly Fields[]]>
>;

export const bytesOf = ({ buffer, byteOffset, byteLength }: ArrayBufferView): Buffer =>
  Buffer.from(buffer, byteOffset, byteLength);
const words = (...values: number[]): Buffer => bytesOf(Uint16Array.from(values));
const even = (bytes: Uint8Array): Buffer => Buffer.concat([bytes], bytes.length + (bytes.length % 2));
const long = (length: number): Buffer => words(length, length >>> 16);
const item = (bytes: Uint8Array): Buffer => Buffer.concat([words(0xfffe, 0xe000), long(bytes.length), bytes]);

function encoded(fields: Fields): Buffer {
  const elements = Object.entries(fields)
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .flatMap(([tag, [kind, value]]) => {
      const items = Array.isArray(value) && Buffer.concat(value.map((each) => item(encoded(each))));
      const bytes = even(items || (typeof value === 'number' ? words(value) : Buffer.from(value as string)));
      const length = /OB|OW|SQ/.test(kind)
        ? [words(0), long(kind === 'OB' ? -1 : bytes.length)]
        : [words(bytes.length)];
      return [
        words(...tag.split(',').map((half) => Number.parseInt(half, 16))),
        Buffer.from(kind),
        ...length,
        bytes,
      ];
    });
  return Buffer.concat(elements);
}

/** A square of signed 16-bit grey values, unless `fields` differ. With a `syntax`, `pixels` are one compressed frame. */
export function dicomFile(
  side: number,
  pixels: ArrayBufferView,
  fields: Fields = {},
  syntax?: string,
): Buffer {
  const fragments = [item(words()), item(even(bytesOf(pixels))), words(0xfffe, 0xe0dd, 0, 0)];
  const all: Fields = {
    '0002,0010': ['UI', `1.2.840.10008.1.2.${syntax ?? 1}`],
    '0028,0002': ['US', 1],
    '0028,0004': ['CS', 'MONOCHROME2'],
    '0028,0010': ['US', side],
    '0028,0011': ['US', side],
    '0028,0100': ['US', 16],
    '0028,0103': ['US', 1],
    '7fe0,0010': syntax ? ['OB', Buffer.concat(fragments)] : ['OW', bytesOf(pixels)],
    ...fields,
  };
  return Buffer.concat([Buffer.alloc(128), Buffer.from('DICM'), encoded(all)]);
}
