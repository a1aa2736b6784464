import assert from 'node:assert/strict';
import { test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { parquetWriteBuffer } from 'hyparquet-writer';
import { openParquet } from '../../src/formats/parquet-rows.ts';
import { withSource } from '../../src/open-files.ts';
import { reasonFor } from '../setting.ts';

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

for (const name of ['pages-v1', 'pages-v2'])
  test(`openParquet reads ${name}, with lists, objects, maps and nulls`, () =>
    withSource(fileURLToPath(new URL(`fixtures/${name}.parquet`, import.meta.url)), async (source) => {
      const file = await openParquet(source);
      const records = (await Array.fromAsync(file.records(file.columns))).flat();
      assert.equal(records.length, rows);
      for (const [n, record] of records.entries()) assert.deepEqual(record, rowOf(n));
      assert.deepEqual((await Array.fromAsync(file.records(file.columns, 3))).flat(), records.slice(0, 3));
    }));

test('a row group that is too large for memory is refused, with the remedy', async (t) => {
  const file = Buffer.from(
    parquetWriteBuffer({
      columnData: [{ name: 'text', data: ['The mill'], type: 'STRING' }],
      codec: 'UNCOMPRESSED',
    }),
  );
  // In the footer, the column's name and its codec are followed by its number of values: 1 becomes 2²⁷.
  const at = file.lastIndexOf('text\x15\0\x16\x02', undefined, 'latin1') + 7;
  const large = Buffer.concat([
    file.subarray(0, at),
    Buffer.of(0x80, 0x80, 0x80, 0x80, 1),
    file.subarray(at + 1),
  ]);
  large.writeUInt32LE(large.readUInt32LE(large.length - 8) + 4, large.length - 8);
  assert.match(await reasonFor(t, 'a.parquet', large), /more than 512 MiB: .* smaller row_group_size/);
});
