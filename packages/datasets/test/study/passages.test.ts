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

test('passagesOf keeps a whole question with its whole answer', () => {
  const cases = [
    [
      `Q: A refund?\nA: ${first} But only in May.\nQ: I forgot it.\nA: Ask.`,
      ['A refund?', `${first} But only in May.`],
      ['I forgot it?', 'Ask.'],
    ],
    ['## Who has it?\n\nThe warden\n\nAsk before noon.', ['Who has it?', 'The warden Ask before noon.']],
    ['## What burns?\n\nNever these:\n\n- Glass\n- Clay', ['What burns?', 'Never these: - Glass - Clay']],
    [
      'My pot cracked in the kiln. What now?\nGlue it.',
      ['My pot cracked in the kiln. What now?', 'Glue it.'],
    ],
    ['**Where can I park?** In the yard.', ['Where can I park?', 'In the yard.']],
    ['P: ¿Dónde está?\nR: En el patio.', ['¿Dónde está?', 'En el patio.']],
    ['The gate is red. Why?', [undefined, 'The gate is red. Why?']],
  ];
  for (const [faq, ...expected] of cases)
    assert.deepEqual(
      passagesOf(faq, 'faq').map(({ question, text }) => [question, text]),
      expected,
    );
});

test('passagesOf keeps what tables, nested lists and abbreviations mean', () => {
  assert.deepEqual(textsOf('| host | port |\n|---|--:|\n| mail | 25 |\n| web | |'), [
    'host: mail, port: 25.',
    'host: web.',
  ]);
  assert.deepEqual(textsOf('- Monday\n  - paper\n  - glass\n- Friday:\n  - compost'), [
    '- Monday: paper, glass - Friday: compost',
  ]);
  assert.deepEqual(textsOf('Run:\n```sh\necho 2**3 4**5\n```'), ['Run: echo 2**3 4**5']);
  const address = 'El taller de cerámica está en la calle Mayor, núm. 12 del centro.';
  assert.deepEqual(textsOf(address), [address]);
});
