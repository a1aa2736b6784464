import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { openBudget } from '@murmuration/budget';
import { byteTokenizer } from '@murmuration/tokenizer';
import { parquetWriteBuffer } from 'hyparquet-writer';
import Papa from 'papaparse';
import { temporaryFolder } from '../../../../../test/temporary-folder.ts';
import { jsonLinesOf, readFiles } from '../../../../documents/test/setting.ts';
import { readTextData } from '../../../src/batches/text/text-samples.ts';

function filesOf(record: Record<string, unknown>): Record<string, string | Uint8Array>[] {
  const cells = Object.entries(record).map(([name, value]) => [
    name,
    typeof value === 'string' ? value : JSON.stringify(value),
  ]);
  const columnData = cells.map(([name, cell]) => ({ name, data: [cell], type: 'STRING' }));
  return [
    { 'a.jsonl': jsonLinesOf([record]) },
    { 'a.csv': Papa.unparse([Object.fromEntries(cells)]) },
    { 'a.parquet': new Uint8Array(parquetWriteBuffer({ columnData })) },
  ];
}

const pair = { question: 'Which one?', answer: 'B' };
const lettered = 'Which one?\nA. the mill\nB. the barn';
const messages = [
  { role: 'user', content: 'Which one?' },
  { role: 'assistant', content: 'B' },
];

test('passages, inputs and choices join the prompt once, and reasoning joins the answer', async (t) => {
  for (const [record, content, reasoning] of [
    [{ context: 'It burnt.', ...pair }, 'It burnt.\nWhich one?'],
    [{ contexts: ['It burnt.', 'It fell.'], ...pair }, 'It burnt.\nIt fell.\nWhich one?'],
    [{ instruction: 'Name a letter.', input: 'a', response: 'B' }, 'Name a letter.\na'],
    [{ instruction: 'Sort it.', input: '[2, 1]', output: 'B' }, 'Sort it.\n[2, 1]'],
    [{ instruction: 'Sum up.', context: 'It burnt.', response: 'B' }, 'Sum up.\nIt burnt.'],
    [{ Instruction: 'Be brief.', Question: 'Which one?', Answer: 'B' }, 'Be brief.\nWhich one?'],
    [{ passage: 'It burnt.', prompt: 'Which one?', chosen: 'B', rejected: 'C' }, 'It burnt.\nWhich one?'],
    [{ ...pair, choices: ['the mill', 'the barn'] }, lettered],
    [{ ...pair, choices: { text: ['the mill', 'the barn'], label: ['A', 'B'] } }, lettered],
    [{ ...pair, options: { A: 'the mill', B: 'the barn' } }, lettered],
    [{ ...pair, A: 'the mill', B: 'the barn' }, lettered],
    [{ Question: 'Which one?', Complex_CoT: 'Not A.', Response: 'B' }, 'Which one?', 'Not A.'],
    [{ messages, reasoning: 'Not A.' }, 'Which one?', 'Not A.'],
  ])
    for (const files of filesOf(record)) {
      const { turns, report } = await readFiles(t, files);
      const expected = [
        { role: 'user', content },
        { role: 'assistant', content: 'B', ...(reasoning && { reasoning }) },
      ];
      assert.deepEqual(
        [turns, report.warnings],
        [[expected], undefined],
        `${Object.keys(files)} ${JSON.stringify([record, turns, report.warnings])}`,
      );
    }
});

test('every other text field is reported, and no id', async (t) => {
  for (const record of [pair, { messages }, { text: 'The mill stood empty.' }])
    for (const files of filesOf({ id: 'x-1', ...record, hint: 'Look up.', notes: ['Ask the miller.'] }))
      for (const options of [{}, { units: {} }]) {
        const { report } = await readFiles(t, files, options);
        assert.match(
          String(report.warnings),
          /a\.\w+: text fields that are not trained on: "hint", "notes"\. /,
        );
      }
  for (const [files, name] of [
    [
      { 'a.jsonl': jsonLinesOf([...Array(300).fill(pair), { ...pair, meta: { hint: 'Look up.' } }]) },
      'meta.hint',
    ],
    [{ 'a.json': JSON.stringify({ train: [pair, pair], more: [pair] }) }, 'more'],
  ])
    assert.ok(String((await readFiles(t, files)).report.warnings).includes(`: "${name}". `), name);
});

test('records that differ by their passage are separate privacy units, and keep what they spent without it', async (t) => {
  const ledger = temporaryFolder(t);
  async function open(records: readonly unknown[]) {
    const directory = temporaryFolder(t);
    const paths = [join(directory, 'a.jsonl')];
    writeFileSync(paths[0], jsonLinesOf(records));
    const data = await readTextData({
      paths,
      directory,
      splitSeed: 'run',
      tokenizer: byteTokenizer,
      context: 64,
      batch: 1,
      ignored: -100,
      unit: 'row',
    });
    t.after(() => data.close());
    const guarantee = { epsilon: 1, delta: 1e-3, unit: 'row' };
    const budget = openBudget({
      ...data.units(),
      ledger,
      own: join(directory, 'own'),
      guarantee,
      rate: 1,
      steps: 2,
    });
    return { budget, units: data.units().count };
  }
  const pairs = (name: string) =>
    Array.from({ length: 500 }, (_, n) => ({ question: `${name} ${n}?`, answer: 'Yes.' }));
  const inWard = (ward: string) => (record: object) => ({
    ...record,
    context: `Ward ${ward}.`,
    cot: 'It is.',
  });
  const before = await open(pairs('Bed'));
  before.budget.charge(1);
  const others = await open([...pairs('Room'), ...pairs('Bed').slice(0, 3)].map(inWard('C')));
  assert.equal(others.budget.spent, 0);
  assert.ok(others.budget.leftOut.length > 0, 'a few shared records do not get a second budget');
  const after = await open(['A', 'B', 'B'].flatMap((ward) => pairs('Bed').map(inWard(ward))));
  assert.equal(after.budget.spent, before.budget.spent);
  assert.ok(after.units > 800 && after.units <= 1_000, `${after.units}`);
});
