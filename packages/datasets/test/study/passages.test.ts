import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createRandom } from '@murmuration/base';
import { clozeOf, reworded } from '@murmuration/recipe/ingredients';
import { fc } from '../../../../test/properties.ts';
import type { Block } from '../../../documents/src/content/blocks.ts';
import { passagesOf } from '../../src/study/passages.ts';

const [first, second] = [
  'The spare key to the cabin hangs on a nail behind the Blue Shed by the lake.',
  'It opens the cellar and the sauna, but not the garage.',
];
const paths = ['notes.md', 'notes.txt'];
const textsOf = async (document: string | Block[], path = 'notes.md', lengthMax?: number) =>
  (await passagesOf(document, path, lengthMax)).map(({ text }) => text);

async function questionsOf(text: string, at = 0) {
  const passage = (await passagesOf(text, 'x.md'))[at];
  return Array.from({ length: 50 }, (_, seed) => clozeOf(passage, createRandom(`${seed}`)));
}

test('passagesOf gives each sentence its titles, with or without markup and wrapping', async () => {
  const marked = await passagesOf(`# Cabin\n${first} ${second}\n## Water\n\n${second}`, 'notes.md');
  assert.deepEqual(
    marked.map(({ titles, text }) => [...titles, text]),
    [
      ['Cabin', first],
      ['Cabin', second],
      ['Cabin', 'Water', second],
    ],
  );
  assert.deepEqual(
    await passagesOf(
      `Cabin\n\n${first.replace(' Shed', '\nShed')}\n${second}\n\nWater\n\n${second}\n`,
      'notes',
    ),
    marked,
  );
  assert.deepEqual((await passagesOf(first, 'notes'))[0].titles, ['notes']);
  assert.deepEqual(await textsOf(`${first}\u00a0${second}`), [first, second]);
});

test('passagesOf keeps the questions of a FAQ', async () => {
  for (const path of paths)
    for (const faq of [
      `## Where is the key?\n${first}`,
      `Q: Where is the key?\nA: ${first}`,
      `Where is the key?\n\n${first}`,
    ])
      assert.deepEqual(
        (await passagesOf(faq, path)).map(({ question, text }) => [question, text]),
        [['Where is the key?', first]],
      );
});

test('passagesOf takes no short note for a heading', async () => {
  for (const note of ['Gate code: 4711', 'The gate code is 4711', '- gate 4711'])
    for (const document of [note, `${note}\n\n${first}`])
      assert.match((await textsOf(document)).join(), /4711/);
});

test('passagesOf loses no word of a paragraph, however long its sentences are', async () => {
  const words = fc.array(fc.constantFrom('lake', 'Shed.', 'key,', 'é'.repeat(450), 'row\n', '12'), {
    minLength: 1,
    maxLength: 300,
    size: 'max',
  });
  const letters = (texts: string[]) => texts.join('').replace(/\s/g, '');
  await fc.assert(
    fc.property(words, async (all) => assert.equal(letters(await textsOf(all.join(' '))), letters(all))),
  );
});

test('clozeOf asks in the language of the text, and hardly repeats itself', async () => {
  assert.ok(new Set(await questionsOf(first)).size > 45);
  for (const question of await questionsOf('La llave del sótano está en el cobertizo azul.'))
    assert.match(question, /¿/);
  for (const question of await questionsOf('小屋的备用钥匙挂在湖边蓝色棚子后面的钉子上。'))
    assert.doesNotMatch(question, /小屋.*钉子上|\p{sc=Han} \p{sc=Han}/u);
});

test('passagesOf keeps a whole question with its whole answer', async () => {
  const cases = [
    [
      `Q: A refund?\nA: ${first} But only in May.\nQ: I forgot it.\nA: Ask.`,
      ['A refund?', `${first} But only in May.`],
      ['I forgot it?', 'Ask.'],
    ],
    ['## Who has it?\n\nThe warden\n\nAsk before noon.', ['Who has it?', 'The warden Ask before noon.']],
    ['## What burns?\n\nNever these:\n\n- Glass\n- Clay', ['What burns?', 'Never these: Glass; Clay']],
    [
      'My pot cracked in the kiln. What now?\nGlue it.',
      ['My pot cracked in the kiln. What now?', 'Glue it.'],
    ],
    ['**Where can I park?** In the yard.', ['Where can I park?', 'In the yard.']],
    ['P: ¿Dónde está?\nR: En el patio.', ['¿Dónde está?', 'En el patio.']],
    ['متى تفتح الورشة؟\n\nتفتح صباحا.', ['متى تفتح الورشة؟', 'تفتح صباحا.']],
    ['Πού είναι;\nΣτην αυλή.', ['Πού είναι;', 'Στην αυλή.']],
    ['问：钥匙在哪里？\n答：在棚子后面。', ['钥匙在哪里？', '在棚子后面。']],
    ['## What is banned?\n- Glass\n- Clay', ['What is banned?', 'Glass; Clay']],
    [
      '# Gas\n## How hot?\n1300\n# Wood\n## How hot?\n900',
      ['Gas: How hot?', '1300'],
      ['Wood: How hot?', '900'],
    ],
    ['## Who?\nWe have two.\n- Chair\n- Warden', ['Who?', 'We have two. Chair; Warden']],
    ['Where do I book?\nhttps://example.org/a', ['Where do I book?', 'https://example.org/a']],
    ['The gate is red. Why?', [undefined, 'The gate is red. Why?']],
  ];
  for (const path of paths)
    for (const [faq, ...expected] of cases)
      assert.deepEqual(
        (await passagesOf(faq, path)).map(({ question, text }) => [question, text]),
        expected,
      );
});

test('passagesOf keeps what tables, nested lists and abbreviations mean', async () => {
  assert.deepEqual(await textsOf('| host | port |\n|---|--:|\n| mail | 25 |\n| web | |'), [
    'host: mail; port: 25',
    'host: web',
  ]);
  assert.deepEqual(await textsOf('- Monday\n  - paper\n  - glass\n- Friday:\n  - compost'), [
    'Monday: paper; glass',
    'Friday: compost',
  ]);
  assert.deepEqual(await textsOf('Run:\n```sh\necho 2**3 4**5\n```'), ['Run: echo 2**3 4**5']);
  const address = 'El taller de cerámica está en la calle Mayor, núm. 12 del centro.';
  assert.deepEqual(await textsOf(address), [address]);
});

const rules = [
  'Open the kiln while the red lamp is still lit.',
  'Leave the kiln running overnight without a watcher.',
];

test('passagesOf keeps the lead-in in the answer of each item', async () => {
  const never = 'Members must never do any of the following';
  const leads = [
    `${never}:\n\n`,
    `${never}:\n`,
    `${never}\n`,
    `## ${never}\n`,
    `${never}\n-----\n`,
    `${never}.\n\n`,
  ];
  for (const path of paths)
    for (const lead of leads)
      for (const marker of ['- ', '• ', ...(lead.endsWith(':\n') ? [''] : [])]) {
        const texts = await textsOf(lead + rules.map((rule) => marker + rule).join('\n'), path);
        assert.deepEqual(
          texts.filter((text) => text.includes('kiln')),
          rules.map((rule) => `${never}${lead.includes('.') ? '.' : ':'} ${rule}`),
        );
      }
  assert.deepEqual(
    await textsOf(`Never do, ${'on any day, '.repeat(4)}one of these:\n- ${rules[0]}`, 'a.md', 80),
    [`Never do, ${'on any day, '.repeat(4)}one of these:`, `Never do, on any … one of these: ${rules[0]}`],
  );
});

test('clozeOf names the heading that distinguishes two passages', async () => {
  const section = (kiln: string, degrees: number) =>
    `## ${kiln}\n### Limit\nThe highest temperature allowed is ${degrees} degrees.\n`;
  const page = `# Rules\n${section('Electric kiln', 1100)}${section('Gas kiln', 1300)}`;
  assert.deepEqual(
    (await passagesOf(page, 'a.md')).map(({ titles }) => titles.join(' › ')),
    ['Rules › Electric kiln › Limit', 'Rules › Gas kiln › Limit'],
  );
  for (const question of await questionsOf(page, 0)) assert.match(question, /electric kiln/i);
  for (const question of await questionsOf(page, 1)) assert.match(question, /gas kiln/i);
});

test('passagesOf takes no sibling, image or code for a title', async () => {
  const page = `## Summer\n${first}\n## Winter 2025\n~~~\n# prune\nlog prune\n~~~\n\n![[kiln.png]]\n\n${second}`;
  assert.deepEqual(
    (await passagesOf(page, 'pool_hours.md')).map(({ titles, text }) => [...titles, text]),
    [
      ['pool hours', 'Summer', first],
      ['pool hours', 'Winter 2025', second],
    ],
  );
});

test('passagesOf keeps a cell with its header and the first cell', async () => {
  const cells = [
    'Loads the shelves with a helper. Must ask first.',
    'Plans the firings of the week. May fire alone.',
  ];
  assert.deepEqual(await textsOf(`|Topic|Beginner|Keyholder|\n|-|-|-|\n|Firing|${cells.join('|')}|`), [
    `Topic: Firing; Beginner: ${cells[0]}`,
    `Topic: Firing; Keyholder: ${cells[1]}`,
  ]);
});

test('passagesOf loses no short line as a heading', async () => {
  const lines = [
    'Spare key is under the blue pot',
    first,
    'The dog is allergic to chicken',
    second,
    'No dogs',
    first,
  ];
  for (const path of paths) assert.deepEqual(await textsOf(lines.join('\n\n'), path), lines);
});

test('passagesOf reads an outline with the parents of each item', async () => {
  const outline =
    'tags:: garden\n\n- Tomatoes\n  id:: 65a1b2c3\n  collapsed:: true\n\t- Water them\n\t  :LOGBOOK:\n\t  CLOCK: [2024-05-01 Wed 09:00]\n\t  :END:\n- Beans\n\t- Runner\n\t\t- sow in May\n\t- Broad\n\t\t- sow in February\n';
  assert.deepEqual(await textsOf(outline), [
    'Tomatoes: Water them',
    'Beans: Runner: sow in May',
    'Beans: Broad: sow in February',
  ]);
});

test('passagesOf leaves out what states nothing', async () => {
  for (const junk of [
    'Keys . . . . . . . 12',
    'https://example.org/a',
    '[3] A. Author. On kilns. 2019.',
    '- Keys\n- Doors',
    'if (a[0] == b) { run(); }',
    '+------+------+',
    'Figure 2.1. The keys on their board',
    '(continues on next page)',
    'The following example lists all keys that were lent, and sorts them:',
  ])
    for (const path of paths)
      assert.deepEqual(await textsOf(`${junk}\n\n# Keys\n${first}\n# Doors\n${second}`, path), [
        first,
        second,
      ]);
  assert.deepEqual(
    await textsOf(
      [
        { kind: 'aside', text: second },
        { kind: 'paragraph', text: first },
      ],
      'a.pdf',
    ),
    [first],
  );
});

test('passagesOf keeps facts that resemble a table of contents', async () => {
  assert.deepEqual(await textsOf('Coffee ........ 3 euros'), ['Coffee: 3 euros']);
  const page = `Never lend:\n- Keys\n- Tools\n# Keys\n${first}\n# Tools\n${second}`;
  assert.deepEqual(await textsOf(page), ['Never lend: Keys; Tools', first, second]);
});

test('passagesOf leaves out labels only in a page that is largely menus', async () => {
  const texts = [
    first,
    'Share this',
    'Open 9 to 17',
    'Posted on May 3, 15:34',
    '12 comments',
    '5 mins ago',
    'Loading...',
  ];
  const page = texts.map((text): Block => ({ kind: 'paragraph', text }));
  const teaser: Block = { kind: 'heading', text: 'Ten more cabins that you should see this summer' };
  const menu = Array<Block>(20).fill({ kind: 'aside', text: 'Home' });
  assert.deepEqual(await textsOf([...page, teaser, ...menu], 'a.html'), [first, 'Open 9 to 17']);
  assert.deepEqual(await textsOf(page, 'a.html'), texts);
});

test('passagesOf cuts at the full stops of each script, and long sentences at clauses', async () => {
  for (const sentence of [
    'ہماری لائبریری ہر روز صبح نو بجے کھلتی ہے۔',
    'ቤተ መጻሕፍቱ በየቀኑ ጠዋት ይከፈታል።',
    'បណ្ណាល័យបើករៀងរាល់ព្រឹក។',
    'စာကြည့်တိုက် မနက်တိုင်း ဖွင့်သည်။',
    'ბიბლიოთეკა დილით იხსნება.',
    'Die Werkstatt hinter der alten Halle öffnet am 3. Mai für Gäste, z. B. Kinder.',
  ])
    assert.deepEqual(await textsOf(`${sentence} ${sentence}`), [sentence, sentence]);
  for (const clause of [
    'โรงสีเก่าริมแม่น้ำว่างเปล่ามา 12 ปีและไม่มีใครรู้ว่าทำไม',
    'When the lamp above the door of the kiln is lit,',
  ])
    assert.deepEqual(await textsOf(`${clause} ${clause} ${clause}`, 'a.txt', 90), [clause, clause, clause]);
});

test('passagesOf keeps within the length, whatever the markup', async () => {
  const parts = fc.array(
    fc.constantFrom(
      first,
      'word ',
      '😀',
      ':',
      '?',
      '\n',
      '\n\n',
      '\n- ',
      '\n  - ',
      '\n# ',
      '\n|a|b|\n|-|-|\n',
      '|',
    ),
    { size: 'medium' },
  );
  await fc.assert(
    fc.property(parts, fc.constantFrom(...paths), async (all, path) => {
      for (const text of await textsOf(all.join(''), path, 52))
        assert.ok(text && text.length <= 52 && text.isWellFormed(), text);
    }),
  );
});

test('questions in other languages have no English words', async () => {
  for (const text of ['कमरा हर सुबह सात बजे खुलता है', 'Der Schlüssel hängt hinter dem Schuppen']) {
    const prompts = Array.from({ length: 20 }, (_, seed) => reworded(text, createRandom(`${seed}`)));
    const known = `x ${text} ${(await passagesOf(text, 'x'))[0].openings.join(' ')}`.toLowerCase().split(' ');
    const words = [...prompts, ...(await questionsOf(text))]
      .join(' ')
      .toLowerCase()
      .split(/[ ?:]+/);
    assert.deepEqual(
      words.filter((word) => word && !known.includes(word)),
      [],
    );
    assert.ok(new Set(prompts).size > 10);
  }
});

test('passagesOf leaves out the typed asterisk of an item', async () => {
  const list: Block[] = [
    { kind: 'paragraph', text: 'Never lend:' },
    { kind: 'item', text: '* Keys' },
  ];
  assert.deepEqual(await textsOf(list, 'a.pdf'), ['Never lend: Keys']);
});

for (const [what, path, document, ...expected] of [
  [
    'keeps a short sentence before a pointer',
    'a.md',
    'Keys expire. For example:',
    'Keys expire. For example:',
  ],
  [
    'leads into rows with their caption',
    'a.md',
    'Table 1.2. Banned\n\n|Clay|Cone|\n|-|-|\n|Red|9|',
    'Banned: Clay: Red; Cone: 9',
  ],
  ['separates the lines of an item', 'a.md', '- Red clay\n  Ask first', 'Red clay; Ask first'],
  ['closes up a spaced ellipsis', 'a.md', '# Next. . .\n- Glaze', 'Next…: Glaze'],
  ['unwraps a comment', 'a.txt', `# ${first.replace(' by', '\n# by')}`, first],
  [
    'joins a term and its definition',
    'a.txt',
    `${first}\n\n--key=NAME\n\n    ${second}`,
    first,
    `--key=NAME: ${second}`,
  ],
])
  test(`passagesOf ${what}`, async () => assert.deepEqual(await textsOf(document, path), expected));

test('passagesOf cuts a long item between its sentences', async () => {
  const long = `It fits ${'the shed, '.repeat(36)}and the gate.`;
  assert.deepEqual(await textsOf(`- ${first} ${long}`), [first, long]);
});

test('passagesOf leaves out unmarked listings only in a manual', async () => {
  const [listing, note] = ['max-lease-time 7200;', 'backups of the till are kept in /mnt/till'];
  const manual = [...Array<string>(50).fill(first), note];
  assert.deepEqual(await textsOf([...manual, listing].join('\n\n'), 'a.txt'), manual);
  assert.deepEqual(await textsOf(`${first}\n\n${listing}`, 'a.txt'), [first, listing]);
});

test('passagesOf leaves out terminal colors and NUL', async () => {
  assert.deepEqual(await textsOf(`\x1b[32m- ${first}\x1b[0m`), [first]);
  assert.deepEqual(await textsOf([{ kind: 'paragraph', text: `\x1b[32m${first}\0` }], 'a.eml'), [first]);
});

test('passagesOf does not answer with a plain title that the text repeats', async () => {
  assert.deepEqual(await textsOf(`Spare key\n\n${first}`, 'notes.txt'), [first]);
  assert.match((await textsOf(`Buy more firewood\n\n${first}`, 'notes.txt')).join(), /firewood/);
});
