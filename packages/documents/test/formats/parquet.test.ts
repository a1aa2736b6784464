import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { parquetWriteBuffer } from 'hyparquet-writer';
import { readFiles, reasonFor } from '../setting.ts';

test('parquet reads texts and lists that pyarrow compressed with LZ4', async (t) => {
  const files = { 'a.parquet': readFileSync(new URL('fixtures/lz4.parquet', import.meta.url)) };
  const letters = Array.from({ length: 40 }, (_, n) => `The miller wrote letter ${n}`);
  assert.deepEqual((await readFiles(t, files, { field: 'text' })).texts, letters);
  const { turns } = await readFiles(t, files, { field: 'messages' });
  assert.deepEqual(
    turns.map((each) => each?.[1]?.content),
    letters,
  );
});

test('parquet names the remedy for LZO', async (t) => {
  const file = parquetWriteBuffer({
    columnData: [{ name: 'text', data: ['The mill'], type: 'STRING' }],
    codec: 'LZO',
    compressors: { LZO: (bytes) => bytes },
  });
  assert.match(await reasonFor(t, 'a.parquet', new Uint8Array(file)), /LZO.*rewrite it with Snappy or zstd/);
});
