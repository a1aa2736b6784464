import assert from 'node:assert/strict';
import { test } from 'node:test';
import { fc } from '../../../../test/properties.ts';
import { cutSentences } from '../../src/split/sentences.ts';

function sentencesOf(text: string): string[] {
  const bytes = Buffer.from(text);
  return cutSentences(bytes).map((end, index, ends) => bytes.toString('utf8', ends[index - 1] ?? 0, end));
}

test('cutSentences cuts after sentences and lines, but not within one or after a question', () => {
  for (const sentences of [
    ['The key is in the shed. ', 'The chair is Dr. Okafor.\n', 'The gate opens at nine'],
    ['This sentence is wrapped\nover two lines.\n\n', 'the next paragraph follows.\n'],
    ['Where is the wheelbarrow?\nBehind the north shed.\n', 'Who has the key? Ada has it.'],
    ['Wheelbarrow: north shed\n', 'Watering can: by the gate\n'],
    ['钥匙在北边的棚子里。', '大门九点开。'],
  ])
    assert.deepEqual(sentencesOf(sentences.join('')), sentences);
});

test('cutSentences loses no byte, and cuts no letter', async () => {
  const piece = fc.oneof(fc.string({ unit: 'grapheme' }), fc.constantFrom('. ', '\n', '。', '। ', 'A'));
  await fc.assert(
    fc.property(fc.array(piece), (pieces) => sentencesOf(pieces.join('')).join('') === pieces.join('')),
  );
});
