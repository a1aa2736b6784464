/** Rows of some columns of a Parquet file. hyparquet decodes one row group at a time, so a group must fit into memory. */
import { brotliDecompressSync, gunzipSync, zstdDecompressSync } from 'node:zlib';
import { MiB } from '@murmuration/base';
import type { Compressors, RowGroup, SchemaTree } from 'hyparquet';
import { documentBytesMax, parquetBatchRows, rowGroupBytesMax } from '../defaults.ts';
import { LeftOut } from '../errors.ts';
import type { Parts, SourceFile } from '../source/source-file.ts';
import type { FileRecord } from './records.ts';

export interface ParquetFile {
  readonly columns: readonly SchemaTree[];
  /** With these columns only, some at a time. Throws `LeftOut` for a row group that is too large. */
  records(columns: readonly SchemaTree[], rowsMax?: number): AsyncGenerator<readonly FileRecord[]>;
}

const limit = (length: number): { readonly maxOutputLength: number } => ({
  maxOutputLength: Math.max(length, 1),
});

/** Snappy is the library's own. Pages say how long they are when unpacked. */
const zlibCompressors: Compressors = {
  GZIP: (input, length) => gunzipSync(input, limit(length)),
  BROTLI: (input, length) => brotliDecompressSync(input, limit(length)),
  ZSTD: (input, length) => zstdDecompressSync(input, limit(length)),
};

/** The table of contents is at the end, so that a packed file is unpacked first. */
async function partsOf(file: SourceFile): Promise<Parts> {
  if (file.parts) return file.parts;
  const bytes = await file.whole(documentBytesMax);
  return { size: bytes.length, read: async (start, end) => bytes.subarray(start, end) };
}

/** A few bytes can stand for thousands of values, each of which takes 8 bytes in memory. */
function checkSize({ columns }: RowGroup, names: readonly string[]): void {
  const bytes = columns
    .flatMap(({ meta_data: leaf }) => (leaf && names.includes(leaf.path_in_schema[0] ?? '') ? leaf : []))
    .reduce(
      (sum, leaf) => sum + Math.max(Number(leaf.total_uncompressed_size), 8 * Number(leaf.num_values)),
      0,
    );
  if (bytes > rowGroupBytesMax)
    throw new LeftOut(
      `a Parquet row group of more than ${rowGroupBytesMax / MiB} MiB: rewrite the file with a smaller row_group_size`,
    );
}

export async function openParquet(source: SourceFile): Promise<ParquetFile> {
  const { parquetMetadataAsync, parquetScan, parquetSchema } = await import('hyparquet');
  const { decompressLz4, decompressLz4Raw } = await import('hyparquet-compressors');
  const compressors = { ...zlibCompressors, LZ4: decompressLz4, LZ4_RAW: decompressLz4Raw };
  const parts = await partsOf(source);
  const file = {
    byteLength: parts.size,
    async slice(start: number, end = parts.size): Promise<ArrayBuffer> {
      const bytes = await parts.read(start, end);
      return bytes.length === bytes.buffer.byteLength
        ? (bytes.buffer as ArrayBuffer)
        : new Uint8Array(bytes).buffer;
    },
  };
  const metadata = await parquetMetadataAsync(file);
  if (metadata.row_groups.some(({ columns }) => columns.some(({ meta_data }) => meta_data?.codec === 'LZO')))
    throw new LeftOut('Parquet with LZO compression: rewrite it with Snappy or zstd');
  return {
    columns: parquetSchema(metadata).children,
    async *records(columns, rowsMax = Number.POSITIVE_INFINITY) {
      const names = columns.map(({ element }) => element.name);
      let missing = rowsMax;
      for (const group of metadata.row_groups) {
        if (missing === 0) return;
        checkSize(group, names);
        const rowEnd = Math.min(Number(group.num_rows), missing);
        const scan = await parquetScan({ file, metadata: { ...metadata, row_groups: [group] }, compressors });
        const values = await Array.fromAsync(names, (column) =>
          scan.readColumn({ column, rowStart: 0, rowEnd }),
        );
        const rows = Math.min(rowEnd, ...values.map(({ length }) => length));
        if (rows < rowEnd) throw new Error(`expected ${rowEnd} rows in a group, found ${rows}`);
        for (let start = 0; start < rows; start += parquetBatchRows)
          yield Array.from({ length: Math.min(parquetBatchRows, rows - start) }, (_, row) =>
            Object.fromEntries(names.map((name, at) => [name, values[at]?.[start + row]])),
          );
        missing -= rows;
      }
    },
  };
}
