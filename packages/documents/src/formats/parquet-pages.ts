/**
 * The pages of a Parquet column chunk, not decoded. hyparquet reads whole chunks, which may be larger than memory, so
 * this finds the places at which a chunk can be cut. Field numbers are those of `PageHeader` in parquet.thrift.
 */
import { type ColumnMetaData, type Compressors, snappyUncompress } from 'hyparquet';
import { probeBytes, readBytes, unpackedBytesMax } from '../defaults.ts';
import { ChunkReader } from '../encodings/chunk-reader.ts';
import { LeftOut } from '../errors.ts';
import type { Parts } from '../source/source-file.ts';
import { readStruct, type ThriftStruct } from './thrift.ts';

export interface Page {
  readonly kind: 'dictionary' | 'data' | 'data-v2';
  /** As in the file, with the header. */
  readonly bytes: Buffer;
  readonly headerBytes: number;
  readonly unpackedBytes: number;
  /** Nulls and empty lists count, so a page has at most this many rows. */
  readonly values: number;
  readonly needsDictionary: boolean;
}

const kinds: Readonly<Record<number, { kind: Page['kind']; field: number; encodingField: number }>> = {
  0: { kind: 'data', field: 5, encodingField: 2 },
  2: { kind: 'dictionary', field: 7, encodingField: 2 },
  3: { kind: 'data-v2', field: 8, encodingField: 4 },
};
/** PLAIN_DICTIONARY and RLE_DICTIONARY. */
const dictionaryEncodings = [2, 8];

async function* between(parts: Parts, start: number, end: number): AsyncGenerator<Buffer> {
  for (let at = start; at < end; at += readBytes) yield await parts.read(at, Math.min(at + readBytes, end));
}

/** Headers contain the least and the greatest value of the page, which may be long texts. */
async function headerOf(source: ChunkReader): Promise<{ fields: ThriftStruct; end: number }> {
  for (let wanted = probeBytes; ; wanted *= 4) {
    const ahead = await source.peek(wanted);
    try {
      return readStruct(ahead);
    } catch (error) {
      if (ahead.length < wanted || wanted > unpackedBytesMax) throw error;
    }
  }
}

function countIn(struct: ThriftStruct | number | undefined, field: number): number {
  const count = typeof struct === 'object' ? struct[field] : undefined;
  if (typeof count !== 'number' || count < 0) throw new Error('a damaged page header');
  return count;
}

/** Throws `LeftOut` for a page that is too large. */
export async function* pagesOf(parts: Parts, column: ColumnMetaData): AsyncGenerator<Page> {
  const start = Number(column.dictionary_page_offset || column.data_page_offset);
  const source = new ChunkReader(between(parts, start, start + Number(column.total_compressed_size)));
  while ((await source.peek(2)).length > 1) {
    const { fields, end: headerBytes } = await headerOf(source);
    const [type, unpackedBytes] = [countIn(fields, 1), countIn(fields, 2)];
    const end = headerBytes + countIn(fields, 3);
    if (Math.max(end, unpackedBytes) > unpackedBytesMax)
      throw new LeftOut(`a page of more than ${unpackedBytesMax} bytes`);
    const known = kinds[type];
    if (!known) throw new Error(`a page of the unknown type ${type}`);
    const bytes = (await source.peek(end)).subarray(0, end);
    if (bytes.length < end) throw new Error(`expected a page of ${end} bytes, found ${bytes.length}`);
    await source.skip(end);
    const details = fields[known.field];
    const needsDictionary = dictionaryEncodings.includes(countIn(details, known.encodingField));
    yield {
      kind: known.kind,
      bytes,
      headerBytes,
      unpackedBytes,
      values: countIn(details, 1),
      needsDictionary,
    };
  }
}

function unpack(page: Page, codec: ColumnMetaData['codec'], compressors: Compressors): Uint8Array {
  const body = page.bytes.subarray(page.headerBytes);
  if (codec === 'UNCOMPRESSED') return body;
  if (codec === 'SNAPPY') {
    const unpacked = new Uint8Array(page.unpackedBytes);
    snappyUncompress(body, unpacked);
    return unpacked;
  }
  const decompress = compressors[codec];
  if (!decompress) throw new Error(`parquet unsupported compression codec: ${codec}`);
  return decompress(body, page.unpackedBytes);
}

/**
 * Whether a data page begins with a new row, and not within a list of the page before: then its first repetition level
 * is 0. `depth` is the number of lists that the column lies in.
 */
export function startsRow(
  page: Page,
  depth: number,
  codec: ColumnMetaData['codec'],
  compressors: Compressors,
): boolean {
  if (depth === 0) return true;
  // Version 1 compresses the levels, after four bytes of length. Version 2 does neither.
  const levels =
    page.kind === 'data'
      ? unpack(page, codec, compressors).subarray(4)
      : page.bytes.subarray(page.headerBytes);
  // After a varint, both kinds of run have their first level in the low bits of a byte.
  const first = levels[levels.findIndex((byte) => byte < 0x80) + 1] ?? 1;
  return first % 2 ** (32 - Math.clz32(depth)) === 0;
}
