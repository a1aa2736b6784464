import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { temporaryFolder } from '../../../../test/temporary-folder.ts';
import { formatSchema, readSchema } from '../../src/tables/declared-schema.ts';
import { inferSchema } from '../../src/tables/infer-schema.ts';

function saved(t: TestContext, name: string, content: string | Buffer): string {
  const path = join(temporaryFolder(t), name);
  writeFileSync(path, content);
  return path;
}

const cells: Readonly<Record<string, (row: number) => string | number>> = {
  '': (row) => row,
  PatientID: (row) => row % 7,
  family: (row) => `F${row % 47}`,
  serial: (row) => 500 + ((row * 37) % 100),
  code: (row) => `Q${1_000 + (row % 30)}`,
  seen: (row) => `${1 + (row % 3)}.02.2024`,
  birth_date: (row) => 20_000 + (row % 40),
  note: (row) => `came in with a cough on day ${row}`,
  site: () => 'north',
  age: (row) => (row === 50 ? 'NA' : 43 + ((row * 7) % 41)),
  'pain "level"': (row) => ['None', 'severe', 'SEVERE', ''][row % 4] as string,
  outcome: (row) => ['1', '1.0', '01', '10', '2'][row % 5] as string,
};

const cohort = [
  Object.keys(cells),
  ...Array.from({ length: 100 }, (_, row) => Object.values(cells).map((cell) => cell(row))),
]
  .map((row) => row.map((cell) => `"${String(cell).replaceAll('"', '""')}"`).join(','))
  .join('\n');

test('inferSchema keeps numbers and categories, and leaves out what identifies people', async (t) => {
  assert.deepEqual(await inferSchema([saved(t, 'a.csv', cohort)], { label: 'Outcome', unit: 'family' }), {
    columns: [
      { name: 'age', type: 'number', center: 60, scale: 10 },
      { name: 'pain "level"', type: 'category', categories: ['None', 'severe'] },
    ],
    label: { name: 'outcome', classes: ['1', '2', '10'] },
    patient: 'family',
    leftOut: [
      { name: '', reason: 'row number' },
      { name: 'PatientID', reason: 'identifier' },
      { name: 'family', reason: 'privacy unit' },
      { name: 'serial', reason: 'identifier' },
      { name: 'code', reason: 'identifier' },
      { name: 'seen', reason: 'date' },
      { name: 'birth_date', reason: 'date' },
      { name: 'note', reason: 'free text' },
      { name: 'site', reason: 'constant' },
    ],
  });
});

test('inferSchema makes a regression of many numbers, and needs declared classes for a single value', async (t) => {
  const paths = [saved(t, 'a.csv', cohort)];
  assert.deepEqual((await inferSchema(paths, { label: 'age' })).label, {
    name: 'age',
    center: 60,
    scale: 10,
  });
  await assert.rejects(inferSchema(paths, { label: 'site' }), { message: /only one value.*--classes/ });
  const classes = ['south', 'north'];
  assert.deepEqual((await inferSchema(paths, { label: 'site', classes })).label, { name: 'site', classes });
});

const inferredOf = (t: TestContext, rows: readonly string[], last = '') => {
  const lines = Array.from({ length: 60 }, (_, row) => `${rows[row % rows.length]},${row % 29}.5\n`);
  return inferSchema([saved(t, 'a.csv', `value,cost\n${lines.join('')}${last}`)], { label: 'cost' });
};
const categories = (...names: string[]) => [{ name: 'value', type: 'category', categories: names }];

test('inferSchema keeps a column that has one value or none', async (t) => {
  assert.deepEqual((await inferredOf(t, ['x', ''])).columns, categories('x'));
  assert.deepEqual((await inferredOf(t, ['+', '-'])).columns, categories('-', '+'));
  assert.deepEqual((await inferredOf(t, ['1', ''])).columns, [
    { name: 'value', type: 'number', center: 1, scale: 1 },
  ]);
});

test('inferSchema keeps the leading zeros of codes', async (t) => {
  assert.deepEqual((await inferredOf(t, ['07', '12', 'ICU'])).columns, categories('07', '12', 'ICU'));
});

test('inferSchema takes no category from a last row of totals', async (t) => {
  const { columns } = await inferredOf(t, ['average', 'good'], 'Total,870\n');
  assert.deepEqual(columns, categories('average', 'good'));
});

test('readSchema reads what formatSchema prints, also as PowerShell saves it', async (t) => {
  const schema = await readSchema(saved(t, 'a.csv', cohort), { label: 'outcome' });
  const path = saved(t, 'schema.txt', Buffer.from(`\ufeff${formatSchema(schema)}`, 'utf16le'));
  assert.deepEqual(await readSchema(path, {}), { ...schema, leftOut: [] });
});

test('readSchema reads JSON with ranges and numbers as classes', async (t) => {
  const path = saved(t, 'a.json', '{"columns": {"age": {"min": 20, "max": 100}, "died": [0, 1]}}');
  assert.deepEqual(await readSchema(path, { label: 'Died' }), {
    columns: [{ name: 'age', type: 'number', center: 60, scale: 20 }],
    label: { name: 'died', classes: ['0', '1'] },
    leftOut: [],
  });
});

test('readSchema names what is wrong with a declaration', async (t) => {
  for (const [text, message] of [
    ['[columns]\nsex = [f, m]', /line 2/],
    ['[columns]\nage = { min = 5, max = 1 }', /column "age" is invalid/],
    ['[columns]\nsex = ["f", "F"]', /column "sex" is invalid/],
    ['[columns]\nsex = ["f"]\nSex = ["m"]', /"sex", "Sex" are one column/],
    ['label = "died"\n[columns]\nsex = ["f"]', /the label "died" needs two or more classes/],
    ['[colums]', /expected only `label` and `columns`/],
  ] as const)
    await assert.rejects(readSchema(saved(t, 'a.toml', text), {}), { code: 'bad-data-path', message });
});
