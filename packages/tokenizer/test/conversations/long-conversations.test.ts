import assert from 'node:assert/strict';
import { test } from 'node:test';
import { findAnswers } from '../../src/conversations/answers.ts';
import { findAnswersInGroups } from '../../src/conversations/long-conversations.ts';
import type { RenderTurns } from '../../src/conversations/messages.ts';
import type { Turn } from '../../src/tokenizer.ts';

const conversation = (exchanges: number): readonly Turn[] => [
  { role: 'system', content: 'Be kind.' },
  ...Array.from({ length: exchanges }, (_, at) => [
    { role: 'user', content: 'say yes' },
    { role: 'assistant', content: at % 3 === 0 ? `yes ${at}` : 'yes' },
  ]).flat(),
];

/** Both results, and how many turns were rendered for the second. */
function search(turns: readonly Turn[], extra: (at: number, count: number) => string) {
  let rendered = 0;
  const render: RenderTurns = (some, asksForAnswer) => {
    rendered += some.length;
    const text = some.map(({ role, content }, at) => `<s>${role}:${content}${extra(at, some.length)}</s>`);
    return text.join('') + (asksForAnswer ? '<s>assistant:' : '');
  };
  const written = { turns, text: render(turns, false), render, special: ['<s>', '</s>'] };
  const expected = findAnswers(written);
  rendered = 0;
  return { expected, found: findAnswersInGroups(written), rendered };
}

const templates = {
  'writes all turns alike': (): string => '',
  'writes the last turn differently': (at: number, count: number): string => (at === count - 1 ? '!' : ''),
  'numbers the turns': (at: number): string => `#${at}`,
};

for (const [what, extra] of Object.entries(templates))
  test(`findAnswersInGroups finds all answers for a template that ${what}`, () => {
    for (const exchanges of [17, 24, 25]) {
      const { expected, found } = search(conversation(exchanges), extra);
      assert.equal(found.length, exchanges);
      assert.deepEqual(found, expected);
    }
  });

test('findAnswersInGroups renders about twice as much for twice as many turns', () => {
  const [short = 0, long = 0] = [64, 128].map((count) => search(conversation(count), () => '').rendered);
  assert.ok(long < 2.2 * short, `${short} and ${long}`);
});
