import assert from 'node:assert/strict';
import { test } from 'node:test';
import { gzipSync, zstdCompressSync } from 'node:zlib';
import { MiB } from '@murmuration/base';
import { unpackedBytesMin } from '../../src/defaults.ts';
import { mill, readAs, reasonFor } from '../setting.ts';

test('unpack opens gzip and zstd, also of several parts and in each other', async (t) => {
  const long = mill.hindi.repeat(100_000);
  assert.deepEqual((await readAs(t, 'a.txt.gz', gzipSync(long))).texts, [long]);
  assert.deepEqual((await readAs(t, 'a.txt.zst', zstdCompressSync(long))).texts, [long]);
  const records = '{"text": "one"}\n{"text": "two"}\n';
  assert.deepEqual((await readAs(t, 'a.jsonl.gz', gzipSync(records))).texts, ['one', 'two']);
  for (const pack of [gzipSync, zstdCompressSync]) {
    const parts = Buffer.concat([pack(mill.thai), pack(mill.greek)]);
    assert.deepEqual((await readAs(t, 'a', parts)).texts, [mill.thai + mill.greek]);
  }
  assert.deepEqual((await readAs(t, 'a.gz', gzipSync(zstdCompressSync('deep')))).texts, ['deep']);
});

test('unpack leaves out damaged files, and those that were made to be endless', async (t) => {
  const packed = gzipSync(mill.hindi);
  assert.equal(await reasonFor(t, 'a.gz', packed.subarray(0, 40)), 'damaged gzip: unexpected end of file');
  const thrice = gzipSync(gzipSync(gzipSync('deep')));
  assert.equal(await reasonFor(t, 'a.gz', thrice), 'compressed more than 2 times');
  const bomb = gzipSync('a\n'.repeat(unpackedBytesMin / 2 + MiB));
  assert.equal(await reasonFor(t, 'a.gz', bomb), 'decompresses to more than 250 times its size');
});
