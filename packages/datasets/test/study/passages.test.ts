import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createRandom } from '@murmuration/base';
import { fc } from '../../../../test/properties.ts';
import { passagesOf } from '../../src/study/passages.ts';
import { clozeOf } from '../../src/study/questions.ts';

const [first, second] = [
  'The spare key to the cabin hangs on a nail behind the Blue Shed by the lake.',
  'It opens the cellar and the sauna, but not the garage.',
];
const textsOf = (document: string) => passagesOf(document, 'notes').map(({ text }) => text);

test('passagesOf gives each sentence its titles, with or without markup and wrapping', () => {
  const marked = passagesOf(
    `---\ntags: home\n---\n# Cabin\n${first} ${second}\n## Water\n\n${second}`,
    'notes',
  );
  assert.deepEqual(
    marked.map(({ titles, text }) => [...titles, text]),
    [
      ['Cabin', first],
      ['Cabin', second],
      ['Cabin', 'Water', second],
    ],
  );
  assert.deepEqual(
    passagesOf(`Cabin\n\n${first.replace(' Shed', '\nShed')}\n${second}\n\nWater\n\n${second}\n`, 'notes'),
    marked,
  );
  assert.deepEqual(passagesOf(first, 'notes')[0].titles, ['notes']);
  assert.deepEqual(textsOf(`${first}\u00a0${second}`), [first, second]);
});

test('passagesOf keeps the questions of a FAQ', () => {
  for (const faq of [
    `## Where is the key?\n${first}`,
    `Q: Where is the key?\nA: ${first}`,
    `Where is the key?\n\n${first}`,
  ])
    assert.deepEqual(
      passagesOf(faq, 'faq').map(({ question, text }) => [question, text]),
      [['Where is the key?', first]],
    );
});

test('passagesOf takes no short note for a heading', () => {
  for (const note of ['Gate code: 4711', 'The gate code is 4711', '- gate 4711'])
    for (const document of [note, `${note}\n\n${first}`]) assert.match(textsOf(document).join(), /4711/);
});

test('passagesOf loses no word of a paragraph, however long its sentences are', () => {
  const words = fc.array(fc.constantFrom('lake', 'Shed.', 'key,', 'é'.repeat(450), 'row\n', '12'), {
    minLength: 1,
    maxLength: 300,
    size: 'max',
  });
  const letters = (texts: string[]) => texts.join('').replace(/\s/g, '');
  fc.assert(fc.property(words, (all) => assert.equal(letters(textsOf(all.join(' '))), letters(all))));
});

test('clozeOf asks in the language of the text, and hardly repeats itself', () => {
  const questionsOf = (text: string) =>
    Array.from({ length: 50 }, (_, seed) => clozeOf(passagesOf(text, 'x')[0], createRandom(`${seed}`)));
  assert.ok(new Set(questionsOf(first)).size > 45);
  for (const question of questionsOf('La llave del sótano está en el cobertizo azul.'))
    assert.match(question, /¿/);
  for (const question of questionsOf('小屋的备用钥匙挂在湖边蓝色棚子后面的钉子上。'))
    assert.doesNotMatch(question, /小屋.*钉子上|\p{sc=Han} \p{sc=Han}/u);
});
