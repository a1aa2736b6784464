import assert from 'node:assert/strict';
import { test } from 'node:test';
import { fc } from '../../../../test/properties.ts';
import { runsOf } from '../../../../test/thorough.ts';
import { chooseMerges, type Merge, type MergeRules } from '../../src/training/choose-merges.ts';
import { TokenizedWords } from '../../src/training/tokenized-words.ts';
import { listWords, type WordList } from '../../src/training/word-list.ts';

const character =
  '[\\x00-\\x7f]|[\\xc2-\\xdf][\\x80-\\xbf]|[\\xe0-\\xef][\\x80-\\xbf]{2}|[\\xf0-\\xf4][\\x80-\\xbf]{3}';
const beginning = '[\\xe0-\\xef][\\x80-\\xbf]|[\\xf0-\\xf4][\\x80-\\xbf]{1,2}';
const allowed = new RegExp(`^(?:(?:${character})+|${beginning})$`);

const lettersOf = (token: string): number => [...Buffer.from(token, 'latin1').toString()].length;

/** All pairs counted anew for each token, as one would do it by hand. */
function chooseSlowly({ numbers, weights, occurrences }: WordList, rules: MergeRules) {
  const bytes = Array.from({ length: 256 }, (_, byte) => String.fromCharCode(byte));
  const words = [...numbers.keys()].map((word) => [...Buffer.from(word)]);
  const merges: Merge[] = [];
  for (;;) {
    const pairs = new Map<number, { merge: Merge; weight: number; times: number }>();
    for (const [number, tokens] of words.entries()) {
      for (let at = 0; at + 1 < tokens.length; at += 1) {
        const merge = [tokens[at]!, tokens[at + 1]!] as const;
        const key = merge[0] * 2 ** 16 + merge[1];
        const pair = pairs.get(key) ?? { merge, weight: 0, times: 0 };
        pair.weight += weights[number]!;
        pair.times += occurrences[number]!;
        pairs.set(key, pair);
      }
    }
    const best = [...pairs.values()]
      .sort((a, b) => b.weight - a.weight || a.merge[0] - b.merge[0] || a.merge[1] - b.merge[1])
      .find(({ merge: [left, right], times }) => {
        const token = bytes[left]! + bytes[right]!;
        return (
          times >= rules.occurrencesMin && allowed.test(token) && lettersOf(token) <= rules.tokenLettersMax
        );
      });
    if (best === undefined) return { merges, counts: words.map((tokens) => tokens.length) };
    const [left, right] = best.merge;
    for (const tokens of words) {
      for (let at = 0; at + 1 < tokens.length; at += 1) {
        if (tokens[at] === left && tokens[at + 1] === right) tokens.splice(at, 2, bytes.length);
      }
    }
    bytes.push(bytes[left]! + bytes[right]!);
    merges.push(best.merge);
  }
}

const word = fc.string({
  unit: fc.constantFrom('a', 'a', 'b', 'c', ' ', 'é', 'è', '人', '亻', 'क', '🐦', '🐧'),
  minLength: 1,
  maxLength: 9,
});
const group = fc.dictionary(word, fc.integer({ min: 1, max: 4 }), { minKeys: 1, maxKeys: 12 });

test('chooseMerges makes the tokens that counting all pairs each time makes', async () => {
  const rules = fc.record({
    occurrencesMin: fc.integer({ min: 1, max: 4 }),
    tokenLettersMax: fc.integer({ min: 1, max: 8 }),
  });
  await fc.assert(
    fc.property(fc.array(group, { minLength: 1, maxLength: 3 }), rules, (groups, chosen) => {
      const list = listWords(groups.map((counts) => new Map(Object.entries(counts))));
      const words = new TokenizedWords(list);
      const merges = [...chooseMerges(words, chosen)];
      assert.deepEqual({ merges, counts: [...words.countTokens()] }, chooseSlowly(list, chosen));
    }),
    { numRuns: runsOf(3_000) },
  );
});

test('chooseMerges joins overlapping pairs from the left', () => {
  const words = new TokenizedWords(listWords([new Map([['aaaaa', 2]])]));
  const merges = [...chooseMerges(words, { occurrencesMin: 2, tokenLettersMax: 2 })];
  assert.deepEqual(merges, [[97, 97]]);
  assert.deepEqual([...words.countTokens()], [3]);
});
