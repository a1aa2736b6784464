import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { zstdDecompressSync } from 'node:zlib';
import { parquetMetadata, parquetSchema } from 'hyparquet';
import { pagesOf, startsRow } from '../../src/formats/parquet-pages.ts';
import { type ParquetFile, recordsOf } from '../../src/formats/parquet-rows.ts';

const rows = 20_000;

/** As in scripts/make-fixtures/parquet_pages.py. */
const rowOf = (n: number): unknown => ({
  text: n % 11 === 0 ? null : `text ${n % 13}`,
  messages:
    n % 9 === 0
      ? null
      : Array.from({ length: n % 5 }, (_, turn) => ({
          role: turn % 2 === 0 ? 'user' : 'assistant',
          content: turn === 3 ? null : `turn ${turn} of ${n % 7}`,
        })),
  source: { name: `book ${n % 3}`, lines: Array(n % 4).fill(Array(n % 3).fill(n % 2)) },
  labels: { language: `l${n % 2}` },
});

function open(name: string): { readonly file: ParquetFile; readonly bytes: Buffer } {
  const bytes = readFileSync(new URL(`fixtures/${name}.parquet`, import.meta.url));
  const metadata = parquetMetadata(new Uint8Array(bytes).buffer);
  const file: ParquetFile = {
    parts: { size: bytes.length, read: async (start, end) => bytes.subarray(start, end) },
    schema: parquetSchema(metadata),
    groups: metadata.row_groups,
    compressors: { ZSTD: (input) => zstdDecompressSync(input) },
  };
  return { file, bytes };
}

for (const name of ['pages-v1', 'pages-v2'])
  test(`recordsOf reads one row group of ${name} in several batches, with lists, objects, maps and nulls`, async () => {
    const { file } = open(name);
    assert.equal(file.groups.length, 1);
    const batches = await Array.fromAsync(recordsOf(file, file.schema.children));
    assert.ok(batches.length > 2, `${batches.length} batches`);
    const records = batches.flat();
    assert.equal(records.length, rows);
    for (const [n, record] of records.entries()) assert.deepEqual(record, rowOf(n));
  });

test('startsRow tells pages that begin with a row from those that continue a list', async () => {
  const { file } = open('pages-v1');
  const leaf = file.groups[0]?.columns[1]?.meta_data;
  assert.ok(leaf);
  const rowStarts = new Set<number>();
  for (let n = 0, values = 0; n < rows; values += n % 9 === 0 ? 1 : Math.max(n % 5, 1), n++)
    rowStarts.add(values);
  const seen = new Set<boolean>();
  let values = 0;
  for await (const page of pagesOf(file.parts, leaf)) {
    if (page.kind === 'dictionary') continue;
    assert.equal(startsRow(page, 1, leaf.codec, {}), rowStarts.has(values));
    seen.add(rowStarts.has(values));
    values += page.values;
  }
  assert.equal(seen.size, 2);
});

test('recordsOf refuses a page header that is damaged or announces too many bytes', async () => {
  const readWith = (header: readonly number[]): Promise<unknown> => {
    const { file, bytes } = open('pages-v1');
    bytes.set(header, 'PAR1'.length);
    return Array.fromAsync(recordsOf(file, file.schema.children));
  };
  await assert.rejects(readWith([0]), /a damaged page header/);
  await assert.rejects(readWith([0x1f]), /a field of the unknown type 15/);
  await assert.rejects(readWith([0x15, 0, 0x15, 2, 0x15, 1, 0]), /a damaged page header/);
  await assert.rejects(
    readWith([0x15, 0, 0x15, 0xfe, 0xff, 0xff, 0xff, 0x0f, 0x15, 2, 0]),
    /a page of more than/,
  );
});
