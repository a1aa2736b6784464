import assert from 'node:assert/strict';
import { test } from 'node:test';
import { fc } from '../../../../test/properties.ts';
import { runsOf } from '../../../../test/thorough.ts';
import { letterOfByte, toByteLetters } from '../../src/byte-letters.ts';
import { createBytePairModel } from '../../src/models/byte-pairs.ts';
import { TokenList } from '../../src/models/token-list.ts';

type Merges = readonly (readonly [left: string, right: string])[];

/** Letters of one to four bytes, some of which share their first bytes and some their last. */
const text = fc.string({ unit: fc.constantFrom(...'abéß他们你😀😁'), maxLength: 40 });

/** Merges of neighbours in some text, so parts of characters are among them. */
const merges = fc.tuple(text, fc.array(fc.nat(), { maxLength: 30 })).map(([sample, places]): Merges => {
  let tokens = [...toByteLetters(sample)];
  const found = new Map<string, readonly [string, string]>();
  for (const place of places) {
    const at = place % Math.max(1, tokens.length - 1);
    const [left, right] = tokens.slice(at, at + 2);
    if (left === undefined || right === undefined) break;
    found.set(`${left} ${right}`, [left, right]);
    tokens = mergeAll(tokens, left, right);
  }
  return [...found.values()];
});

function mergeAll(tokens: readonly string[], left: string, right: string): string[] {
  const merged: string[] = [];
  for (let at = 0; at < tokens.length; at++) {
    const joins = tokens[at] === left && tokens[at + 1] === right;
    merged.push(joins ? left + right : (tokens[at] as string));
    if (joins) at++;
  }
  return merged;
}

/** One merge after the other, over all of the word, as the first description of the method has it. */
function encodeSlowly(word: string, all: Merges): readonly string[] {
  let tokens = [...toByteLetters(word)];
  for (;;) {
    const next = all.find(([left, right]) =>
      tokens.some((token, at) => token === left && tokens[at + 1] === right),
    );
    if (!next) return tokens;
    tokens = mergeAll(tokens, ...next);
  }
}

test('createBytePairModel merges a word as if it were never cut', async () => {
  await fc.assert(
    fc.property(merges, fc.array(text, { maxLength: 5 }), (all, words) => {
      const tokens = [...new Set([...letterOfByte, ...all.map(([left, right]) => left + right)])];
      const vocab = Object.fromEntries(tokens.map((token, id) => [token, id]));
      const model = createBytePairModel({ vocab, merges: all }, true);
      for (const word of words) {
        const found = new TokenList();
        model(word, 0, word.length, found);
        const texts = Array.from(found.ids.subarray(0, found.length), (id) => tokens[id]);
        assert.deepEqual(texts, encodeSlowly(word, all));
      }
    }),
    { numRuns: runsOf(500) },
  );
});
