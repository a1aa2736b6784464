import assert from 'node:assert/strict';
import { test } from 'node:test';
import { fc } from '../../../../test/properties.ts';
import { runsOf } from '../../../../test/thorough.ts';
import { countWords } from '../../src/training/count-words.ts';
import { pieceBytesMax, wordPartLetters } from '../../src/training/defaults.ts';

const unlimited = { sampledBytesMax: Number.POSITIVE_INFINITY, wordLettersMax: Number.POSITIVE_INFINITY };

test('countWords cuts words with their marks and the space before them', () => {
  const { counts } = countWords(['Los niños, हिन्दी हिन्दी 42\n\n  x'], unlimited);
  assert.deepEqual(Object.fromEntries(counts), {
    Los: 1,
    ' niños': 1,
    ',': 1,
    ' हिन्दी': 2,
    ' ': 2,
    '4': 1,
    '2': 1,
    '\n\n': 1,
    ' x': 1,
  });
});

test('countWords counts every letter, in strings as in bytes', async () => {
  const text = fc.string({ unit: 'grapheme', maxLength: 200 });
  await fc.assert(
    fc.property(fc.array(text), (texts) => {
      const { counts, bytes, sampledBytes } = countWords(texts, unlimited);
      const total = counts.entries().reduce((sum, [word, count]) => sum + count * Buffer.byteLength(word), 0);
      assert.deepEqual([bytes, sampledBytes], [total, total]);
      assert.equal(total, Buffer.byteLength(texts.join('')));
      assert.deepEqual(
        counts,
        countWords(
          texts.map((each) => Buffer.from(each)),
          unlimited,
        ).counts,
      );
    }),
    { numRuns: runsOf(1_000) },
  );
});

test('countWords cuts long runs of letters between characters', () => {
  const { counts } = countWords(['𝔘'.repeat(2 * pieceBytesMax)], unlimited);
  const words = [...counts.keys()];
  assert.ok(words.every((word) => /^𝔘+$/u.test(word) && word.length <= 2 * wordPartLetters));
});

test('countWords takes an even sample of much text', () => {
  function* lines(count: number): Generator<string> {
    for (let at = 0; at < count; at += 1) yield `${at < count / 4 ? 'early' : 'late'} x${at.toString(36)}`;
  }
  const limits = { sampledBytesMax: 100_000, wordLettersMax: 10_000 };
  const { counts, bytes, sampledBytes } = countWords(lines(100_000), limits);
  const early = counts.get('early') ?? 0;
  const late = counts.get('late') ?? 0;
  assert.ok(bytes > 800_000 && sampledBytes <= limits.sampledBytesMax);
  assert.ok(Math.abs(early / (early + late) - 1 / 4) < 0.02, `${early} of ${early + late}`);
  assert.ok(counts.keys().reduce((sum, word) => sum + word.length, 0) <= limits.wordLettersMax);
});
