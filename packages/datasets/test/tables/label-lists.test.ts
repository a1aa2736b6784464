import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { byteTokenizer } from '@murmuration/tokenizer';
import { parquetWriteBuffer } from 'hyparquet-writer';
import { temporaryFolder } from '../../../../test/temporary-folder.ts';
import { encodeTable, inferSchema } from '../../src/index.ts';

function fileWith(t: TestContext, name: string, content: string | Uint8Array): string[] {
  const path = join(temporaryFolder(t), name);
  writeFileSync(path, content);
  return [path];
}

const csvOf = (cells: readonly string[]): string =>
  ['note,signs', ...cells.map((cell, row) => `note ${row},"${cell.replaceAll('"', '""')}"`)].join('\n');

const classes = ['cough', 'fever', 'pain, chest'];

async function read(paths: string[], label: object, options = {}) {
  const columns = [{ name: 'note', type: 'text', context: 8 }];
  const schema = { kind: 'table', reading: 2, columns, label: { name: 'signs', classes, ...label } };
  const table = await encodeTable(paths, schema, { tokenizer: byteTokenizer, ...options });
  const rows = Array.from({ length: table.rows }, (_, row) => {
    const target = new Float32Array(3).fill(7);
    if (table.columns[0].type === 'float32') table.columns[0].read(row, target, 0);
    return target.join('');
  });
  return { ...table, rows };
}

test('inferSchema finds lists only where labels combine freely', async (t) => {
  const labelOf = async (cells: readonly string[]) => {
    const paths = fileWith(t, 'a.csv', csvOf(Array(5).fill(cells).flat()));
    return (await inferSchema(paths, { label: 'signs', needsClasses: true, readsLists: true })).label;
  };
  for (const [cells, found] of [
    [['a|b', 'b|a'], 'a b'],
    [['a; b', 'a', 'B', 'none', '', 'NA'], 'a b'],
    [['a, b', 'a', 'b', 'c'], 'a b c'],
    [['a|x, y', 'a', 'x, y', 'a;b', 'b'], 'a b x, y'],
    [['["a","b"]', '[]', "['c' 'a']"], 'a b c'],
    [['[0, 3]', '[12]'], '0 3 12'],
  ]) {
    const label = await labelOf(cells);
    assert.deepEqual([label.multiLabel, label.classes.join(' ')], ['list', found], `${cells}`);
  }
  for (const cells of [
    ['billing|refund', 'billing|invoice', 'billing', 'tech|login'],
    ['fracture, left', 'fracture, right', 'fracture'],
    ['a;b', 'c'],
    ['1,5', '1', '5'],
    ['[0, 1, 0]', '[1, 0, 1]'],
  ]) {
    const label = await labelOf(cells);
    assert.deepEqual([label.multiLabel, label.classes.length], [undefined, cells.length], `${cells}`);
  }
});

test('encodeTable reads lists in any notation, empty cells as no label, and NA as unlabeled', async (t) => {
  const cells = ['Fever|cough', 'cough; pyrexia', 'pain, chest', 'fever,cough', 'pain, chest|fever'];
  const paths = fileWith(t, 'a.csv', csvOf([...cells, '["fever"]', '', 'none', '[]', 'NA']));
  const table = await read(paths, { multiLabel: 'list' }, { classMap: { pyrexia: 'fever' } });
  assert.equal(table.rows.join(' '), '110 110 001 110 011 010 000 000 000');
  assert.equal(table.skipped.count, 1);
  assert.deepEqual(
    table.columns[0].classes.map(({ count }) => count),
    [3, 5, 2],
  );
  assert.match(table.warnings.join(), /1 of 9 rows are empty in "signs"/);
  await assert.rejects(read(paths, { multiLabel: 'list' }), /row 3: the run has no class "pyrexia"/);
});

test('encodeTable reads the lists of JSON and Parquet', async (t) => {
  const signs = [['fever', 'cough'], [], ['pain, chest']];
  const lines = signs.map((each) => JSON.stringify({ note: 'a', signs: each })).join('\n');
  const optional = { repetition_type: 'OPTIONAL', type: 'BYTE_ARRAY', converted_type: 'UTF8' };
  const parquet = parquetWriteBuffer({
    columnData: [
      { name: 'note', data: ['a', 'b', 'c'] },
      { name: 'signs', data: signs },
    ],
    schema: [
      { name: 'root', num_children: 2 },
      { name: 'note', ...optional },
      { name: 'signs', repetition_type: 'OPTIONAL', converted_type: 'LIST', num_children: 1 },
      { name: 'list', repetition_type: 'REPEATED', num_children: 1 },
      { name: 'element', ...optional },
    ],
  });
  for (const paths of [fileWith(t, 'a.jsonl', lines), fileWith(t, 'a.parquet', new Uint8Array(parquet))])
    assert.deepEqual((await read(paths, { multiLabel: 'list' })).rows, ['110', '000', '001']);
});

test('encodeTable reads a column for each label', async (t) => {
  const text = 'note,cough,pyrexia,"pain, chest"\na,1,no,0\nb,,YES,x\nc,0,0,0\nd,1,NA,1\ne,1,2,0';
  const [paths, label] = [fileWith(t, 'a.csv', text), { multiLabel: 'columns' }];
  const classMap = { pyrexia: 'fever' };
  assert.deepEqual((await read(paths, label, { classMap, badRowsMax: 0.5 })).rows, ['100', '011', '000']);
  assert.match((await read(paths, label, { classMap })).skipped.first, /"pyrexia" has "2", expected 1 or 0/);
  await assert.rejects(read(paths, label), /no column "fever"/);
});

test('encodeTable refuses lists in a run with one class for each row, also with a privacy unit', async (t) => {
  const paths = fileWith(t, 'a.csv', csvOf(['fever', 'fever|cough', 'cough|fever']));
  for (const options of [{}, { unit: 'row' }])
    await assert.rejects(
      read(paths, { classes: ['cough', 'fever'] }, options),
      /lists several labels.*--classes/,
    );
});
