/** What the benchmark `data` writes must be text that peers read. */
import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { readTexts } from '@murmuration/documents';
import { createMoreText } from '../../scripts/bench/data/more-text.ts';
import { formatNames, inLatin, writeTexts } from '../../scripts/bench/data/write-formats.ts';

const source = readFileSync(new URL('../../packages/engine/test/fixtures/french.txt', import.meta.url));

function moreText(bytes: number, seed: string): Buffer {
  const target = Buffer.alloc(bytes);
  createMoreText(source, seed)(target);
  return target;
}

const linesOf = (text: Buffer): string[] => text.toString().split('\n').slice(0, -1);

test('createMoreText goes on without end, in whole letters, and hardly repeats a line', () => {
  const text = moreText(4 * source.length, 'a');
  assert.deepEqual(moreText(4 * source.length, 'a'), text);
  assert.notDeepEqual(moreText(4 * source.length, 'b'), text);
  const lines = linesOf(text);
  assert.ok(!lines.some((line) => line.includes('\ufffd')));
  assert.ok(new Set(lines).size > 0.8 * lines.length, `${new Set(lines).size} of ${lines.length}`);
});

test('writeTexts writes files of each format that documents reads as the same texts', async (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'murmuration-data-'));
  t.after(() => rmSync(folder, { recursive: true, force: true }));
  const texts = ['a', 'b', 'c'].map((seed) => inLatin(linesOf(moreText(6_000, seed)).join('\n')));
  const words = (text: string): string[] => text.split(/\s+/).filter(Boolean);
  for (const format of formatNames) {
    writeTexts(join(folder, format), format, texts);
    const read: Buffer[] = [];
    const taker = {
      recall: () => undefined,
      take: ({ bytes }: { readonly bytes: Uint8Array }) => void read.push(Buffer.from(bytes)),
      keep: () => 0,
      drop: () => undefined,
    };
    const { left } = await readTexts([join(folder, format)], taker);
    assert.deepEqual(left, []);
    assert.deepEqual(words(read.join('\n')), words(texts.join('\n')), format);
  }
});
