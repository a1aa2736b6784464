import assert from 'node:assert/strict';
import { test } from 'node:test';
import { dataOf, drawFacts, isKnown, promptOf } from '../../scripts/bench/facts/facts.ts';

for (const form of ['conversations', 'text'] as const)
  test(`facts as ${form} are asked in words that no peer has`, () => {
    for (const count of [12, 120, 1_200]) {
      const facts = drawFacts('words', count);
      assert.equal(new Set(facts.map((fact) => promptOf(fact, form))).size, count);
      const data = dataOf(facts, 8 * count, form);
      for (const fact of facts) assert.ok(!data.includes(promptOf(fact, form)));
    }
  });

test('isKnown takes only the whole value in the first sentence', () => {
  const [fact] = drawFacts('known', 1).map((drawn) => ({ ...drawn, value: '42' }));
  assert.ok(fact && isKnown(fact, 'The price was 42.'));
  assert.ok(!isKnown(fact, 'The price was 142.') && !isKnown(fact, 'It was 7. Or 42.'));
});
