import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { gzipSync } from 'node:zlib';
import { FactError } from '@murmuration/base';
import { fc } from '../../../../test/properties.ts';
import type { Question } from '../../src/evaluations/evaluation-set.ts';
import { readSet } from '../../src/evaluations/read-set.ts';
import { decodeSet, encodeSet } from '../../src/evaluations/set-file.ts';

function writerIn(test: TestContext): (name: string, content: string | Uint8Array) => string {
  const folder = mkdtempSync(join(tmpdir(), 'murmuration-sets-'));
  test.after(() => rmSync(folder, { recursive: true, force: true }));
  return (name, content) => {
    const path = join(folder, name);
    writeFileSync(path, content);
    return path;
  };
}

const lines = (...records: readonly unknown[]): string =>
  records.map((record) => `${JSON.stringify(record)}\n`).join('');

const arc = {
  id: 'Mercury_7',
  question: 'Which season is warm?',
  choices: { text: ['winter', 'summer'], label: ['1', '2'] },
  answerKey: '2',
};

/** Each shape in which data sets have the same question. */
const shapes: Readonly<Record<string, unknown>> = {
  ARC: arc,
  'ARC as its makers wrote it': {
    question: {
      stem: arc.question,
      choices: [
        { text: 'winter', label: 'A' },
        { text: 'summer', label: 'B' },
      ],
    },
    answerKey: 'B',
  },
  MMLU: { question: arc.question, subject: 'seasons', choices: ['winter', 'summer'], answer: 1 },
  'columns for each choice': { question: arc.question, option_a: 'winter', option_b: 'summer', answer: 'B' },
  'numbers from 1': {
    question: arc.question,
    mc_answer1: 'winter',
    mc_answer2: 'summer',
    correct_answer_num: '2',
  },
  'the number of a column': { question: arc.question, choice1: 'winter', choice2: 'summer', answer: 2 },
  PIQA: { goal: arc.question, sol1: 'winter', sol2: 'summer', label: 1 },
  'the text of the answer': {
    question: arc.question,
    options: { A: 'winter', B: 'summer' },
    answer: 'summer',
  },
};

for (const [name, record] of Object.entries(shapes))
  test(`readSet reads questions of the shape ${name}`, async (test) => {
    const write = writerIn(test);
    const items = [
      { query: 'Question: Which season is warm?\nAnswer:', choices: ['winter', 'summer'], gold: 1 },
    ];
    assert.deepEqual(await readSet(write('a.jsonl', lines(record))), { kind: 'choices', items });
  });

test('readSet reads HellaSwag without its marks', async (test) => {
  const record = {
    activity_label: 'Ice',
    ctx_a: 'He writes on the snow.',
    ctx_b: 'then',
    ctx: 'He writes on the snow. then',
    endings: ['he adds wax [substeps] to it.', 'he stops.'],
    label: '0',
  };
  const { items } = await readSet(writerIn(test)('hellaswag.jsonl', lines(record)));
  const choices = ['he adds wax to it.', 'he stops.'];
  assert.deepEqual(items, [{ query: 'Ice: He writes on the snow. Then', choices, gold: 0 }]);
});

test('readSet reads the tables of MMLU, with and without names above them', async (test) => {
  const write = writerIn(test);
  const rows = 'What is p?,0,4,2,B\n"Let p = (1, 2).",8,"""2""",24,C\n';
  const bare = await readSet(write('bare.csv', rows));
  assert.deepEqual(bare.items[1], {
    query: 'Question: Let p = (1, 2).\nAnswer:',
    choices: ['8', '"2"', '24'],
    gold: 2,
  });
  assert.deepEqual(await readSet(write('named.csv', `Seasons\n\nquestion,A,B,C,answer\n${rows}`)), bare);
});

const word = fc
  .string({ unit: 'grapheme', minLength: 1, maxLength: 12 })
  .map((text) => text.replace(/[\s\p{C}]/gu, 'x'));
const question = fc
  .record({ query: word, choices: fc.uniqueArray(word, { minLength: 2, maxLength: 5 }), at: fc.nat() })
  .map(({ query, choices, at }): Question => ({ query, choices, gold: at % choices.length }));

const saved: Readonly<Record<string, (records: readonly Question[]) => Uint8Array>> = {
  'with a mark': (records) => Buffer.from(`\ufeff${lines(...records)}`),
  'in UTF-16': (records) => Buffer.from(`\ufeff${lines(...records)}`, 'utf16le'),
  'with the lines of Windows': (records) => Buffer.from(lines(...records).replaceAll('\n', '\r\n')),
  packed: (records) => gzipSync(lines(...records)),
  'as a list': (records) => Buffer.from(JSON.stringify(records, undefined, 2)),
  'within an object': (records) => Buffer.from(JSON.stringify({ version: 1, data: records })),
  'by a viewer': (records) =>
    Buffer.from(JSON.stringify({ features: [], rows: records.map((row, row_idx) => ({ row_idx, row })) })),
};

for (const [name, save] of Object.entries(saved))
  test(`readSet gives the same file for questions that were saved ${name}`, async (test) => {
    const write = writerIn(test);
    const property = fc.property(fc.array(question, { minLength: 1, maxLength: 5 }), async (items) => {
      const clean = encodeSet({ kind: 'choices', items });
      const set = await readSet(write('set.jsonl', save(items)));
      assert.deepEqual(Buffer.from(encodeSet(set)).toString(), Buffer.from(clean).toString());
      assert.deepEqual(decodeSet('choices', clean), set);
    });
    await fc.assert(property, { numRuns: 25 });
  });

test('readSet says where a record is wrong, why, and what to do', async (test) => {
  const write = writerIn(test);
  const good = { query: 'It is', choices: ['a', 'b'], gold: 0 };
  const wrong: readonly (readonly [unknown, RegExp])[] = [
    [
      { ...good, gold: 2 },
      /a\.jsonl, line 2: expected an answer among 0 to 1, or a letter, got 2\. Fix or remove/,
    ],
    [{ ...good, gold: undefined }, /line 2: no correct answer .* use the validation split/],
    [{ ...good, choices: ['a', ''] }, /line 2: choice 2 has no text/],
    [
      { query: 'Two and two are', choices: ['4', '3', '5', '6', '7'], answer: '4' },
      /line 2: the answer 4 is both an index and/,
    ],
  ];
  for (const [record, message] of wrong)
    await assert.rejects(readSet(write('a.jsonl', lines(good, record))), { code: 'bad-set', message });
  await assert.rejects(readSet(write('a.jsonl', `${lines(good)}{"query": "It`)), {
    code: 'bad-set',
    message: /a\.jsonl, line 2: invalid JSON/,
  });
});

test('readSet reads prompts, and refuses patterns that cannot be looked for', async (test) => {
  const write = writerIn(test);
  const about = { about: 'Written by hand.' };
  const set = await readSet(
    write('a.jsonl', lines(about, { prompt: 'He said:', must_not: 'fool', bytes: 20 })),
  );
  const item = { prompt: 'He said:', must: [], mustNot: ['fool'], bytes: 20 };
  assert.deepEqual(set, { kind: 'prompts', ...about, items: [item] });
  assert.deepEqual(decodeSet('prompts', encodeSet(set)), set);
  await assert.rejects(readSet(write('a.jsonl', lines(about, { prompt: 'He said:', must: '/(?=a)b/' }))), {
    code: 'bad-pattern',
    message: /a\.jsonl, line 2: pattern \/\(\?=a\)b\/: .*RE2/,
  });
  for (const bare of [{ bytes: 40 }, { mustNot: [''] }])
    await assert.rejects(readSet(write('a.jsonl', lines({ prompt: 'He said:', ...bare }))), {
      code: 'bad-set',
      message: /a\.jsonl, record 1: must: expected a pattern, here or in mustNot/,
    });
});

test('readSet takes everything else for text', async (test) => {
  const write = writerIn(test);
  const path = write('letter.txt', '[A letter]\r\nDear miller,\r\n');
  const texts = { kind: 'text', items: [{ text: '[A letter]\nDear miller,\n' }] };
  assert.deepEqual(await readSet(path), texts);
  mkdirSync(join(path, '../letters'));
  write('letters/one.txt', 'One.\n');
  write('letters/two.jsonl', lines({ text: 'Two and three are five.' }));
  const { kind, items } = await readSet(join(path, '../letters'));
  assert.deepEqual([kind, items.length], ['text', 2]);
  await assert.rejects(readSet(join(path, '../nothing')), { code: 'no-documents' });
});

test('readSet reads any file, or says what is wrong with it', async (test) => {
  const write = writerIn(test);
  const keys = fc.constantFrom(
    'question',
    'query',
    'choices',
    'answer',
    'label',
    'prompt',
    'must',
    'about',
    'text',
  );
  const record = fc.dictionary(keys, fc.jsonValue({ maxDepth: 2 }), { maxKeys: 5 });
  const written = fc.oneof(
    fc.array(record, { maxLength: 3 }).map((records) => lines(...records)),
    fc.array(record, { maxLength: 3 }).map((records) => JSON.stringify({ records })),
    fc.string({ unit: fc.constantFrom(...'question,choices,answer;A\n"{}[]:\\x'), maxLength: 80 }),
  );
  const property = fc.property(written, fc.constantFrom('a.jsonl', 'a.csv', 'a.json'), async (text, name) => {
    await readSet(write(name, text)).catch((error: unknown) =>
      assert.ok(error instanceof FactError, String(error)),
    );
  });
  await fc.assert(property, { numRuns: 300 });
});

test('readSet leaves out hidden text, and keeps a credential for its caller to refuse', async (t) => {
  const write = writerIn(t);
  const note = 'The PIN is 4821. <!-- a comment -->\n';
  assert.deepEqual((await readSet(write('note.md', note))).items, [{ text: 'The PIN is 4821.\n' }]);
  await assert.rejects(readSet(write('own.md', `---\nprivate: true\n---\n${note}`)), /marked as private/);
  const page = '<html><p>The PIN is 4821.</p><p hidden>It costs <s>20</s>35 euros.</p></html>';
  assert.deepEqual((await readSet(write('page.html', page))).items, [{ text: 'The PIN is 4821.\n' }]);
});
