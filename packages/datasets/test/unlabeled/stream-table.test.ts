import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { temporaryFolder } from '../../../../test/temporary-folder.ts';
import { predictionBatch } from '../../src/defaults.ts';
import { streamTable } from '../../src/unlabeled/stream-table.ts';

const schema = {
  kind: 'table',
  columns: [{ name: 'dose', type: 'number', center: 0, scale: 1 }],
  label: { name: 'died', classes: ['no', 'yes'] },
};

function folderWith(t: TestContext, ...tables: string[]): string {
  const folder = temporaryFolder(t);
  for (const [index, text] of tables.entries()) writeFileSync(join(folder, `${index}.csv`), text);
  return folder;
}

/** The names of the identifiers, then each row's identifiers with its dose or its problem. */
async function read(folder: string, options = {}) {
  const lines = [];
  await streamTable([folder], schema, options, async ({ idNames, rows, inputs }) => {
    lines[0] = idNames.join();
    for (const [at, { ids, problem }] of rows.entries())
      lines.push(`${ids} ${problem ?? inputs.features.data[2 * at]}`);
  });
  return lines.map((line) => line.replaceAll(join(folder, '/'), ''));
}

test('streamTable keeps every row in its place, with its identifier as written', async (t) => {
  assert.deepEqual(await read(folderWith(t, 'MRN;dose\n007;1,5\n1.0;much\n;\n9;1;2\n1e3;-2\n\n')), [
    'MRN',
    '007 1.5',
    '1.0 0.csv, row 3: column "dose" has "much", expected a number or an empty cell',
    ' 0.csv, row 4: it is empty, or a header',
    '9 0.csv, row 5: it has 3 cells, not 2 (quote cells that contain the delimiter)',
    '1e3 -2',
  ]);
});

test('streamTable identifies rows by number and file, or by the given columns', async (t) => {
  const table = 'dose,died\n1,no\n';
  assert.deepEqual(await read(folderWith(t, 'dose\n1\n')), ['row', '2 1']);
  assert.deepEqual(await read(folderWith(t, table, table)), ['file,row', '0.csv,2 1', '1.csv,2 1']);
  assert.deepEqual(await read(folderWith(t, table), { ids: ['died'] }), ['died', 'no 1']);
  await assert.rejects(read(folderWith(t, table), { ids: ['bed'] }), /no column "bed"/);
  await assert.rejects(read(folderWith(t, 'id,dose\n1,1\n', table)), /Cannot identify/);
});

test('streamTable keeps the order over several batches, and ends with the error of its taker', async (t) => {
  const rows = Array.from({ length: 2_500 }, (_, id) => [id, id % 5]);
  const folder = folderWith(t, `id,dose\n${rows.join('\n')}`);
  assert.deepEqual(await read(folder), ['id', ...rows.map((row) => row.join(' '))]);
  const full = new Error('full');
  await assert.rejects(
    streamTable([folder], schema, {}, () => Promise.reject(full)),
    (error) => error === full,
  );
});

test("streamTable follows the run's reading rules, and warns as training does", async (t) => {
  const folder = folderWith(t, `dose,who\n<2,a\nmuch,b\nTotal,\n,d\n${'88.5,c\n'.repeat(40)}`);
  const batches = [];
  const warnings = await streamTable(
    [folder],
    { ...schema, reading: 2, patient: 'who' },
    { confirmScale: ['dose'] },
    async (batch) => batches.push(batch),
  );
  const [{ idNames, rows, inputs }] = batches;
  assert.deepEqual([idNames, [...inputs.features.data.subarray(0, 4)]], [['who'], [2, 0, 0, 1]]);
  assert.match(rows[1].caveat, /^read as missing: column "dose" has "much"/);
  assert.match(rows[2].problem, /totals/);
  assert.match(rows[3].caveat, /are empty/);
  assert.match(warnings.join(), /"much" in 1 of 43 rows.*censored.*another unit/);
});

test('streamTable names clipped values, but neither a rare flag nor a missing value as a problem', async (t) => {
  const columns = [...schema.columns, { name: 'flag', type: 'number', center: 0, scale: 0.1 }];
  const rows = [];
  await streamTable(
    [folderWith(t, 'dose,flag\n-7,0\n6,1\n,0\n')],
    { ...schema, columns },
    {},
    async (batch) => rows.push(...batch.rows),
  );
  assert.deepEqual(
    rows.map(({ caveat, missing }) => [caveat, missing]),
    [
      ['column "dose" has -7, clipped to -6', []],
      [undefined, []],
      [undefined, ['dose']],
    ],
  );
});

test('streamTable names a row without any value, however its cells are written', async (t) => {
  const columns = [...schema.columns, { name: 'sex', type: 'category', categories: ['f', 'm'] }];
  const folder = folderWith(t, 'id,dose,sex\n,-,-\n1,NA,\n2,-999,?\n,mg,f/m\n3,-,f\n');
  const rows = [];
  await streamTable([folder], { ...schema, columns, reading: 2 }, {}, async (batch) =>
    rows.push(...batch.rows),
  );
  assert.deepEqual(
    rows.map(({ caveat }) => /none of the model's columns/.test(caveat)),
    [true, true, true, true, false],
  );
});

test('streamTable judges the scale by all rows, and refuses before the first batch', async (t) => {
  const rowsOf = async (cells) => {
    let count = 0;
    const take = async ({ rows }) => (count += rows.length);
    const path = folderWith(t, `dose\n${cells.join('\n')}\n`);
    const isRefused = await streamTable([path], schema, {}, take).then(
      () => false,
      ({ message }) => /another unit/.test(message),
    );
    return [count, isRefused];
  };
  const { tableRows } = predictionBatch;
  const [low, usual] = [Array(2 * tableRows).fill(-3.5), Array(30 * tableRows).fill(0.5)];
  assert.deepEqual(await rowsOf(low), [0, true]);
  assert.deepEqual(await rowsOf(low.concat(usual)), [32 * tableRows, false]);
});
