import assert from 'node:assert/strict';
import { test } from 'node:test';
import { csvLine } from '../../src/predict/csv-line.ts';

test('csvLine keeps identifiers and numbers', () => {
  assert.equal(csvLine(['007', -1.5, '-1', '+', 'a-b', null, 'a,"b"']), '007,-1.5,-1,+,a-b,,"a,""b"""\n');
});

test('csvLine begins no cell with a formula, whatever the delimiter of the spreadsheet', () => {
  for (const cell of ['=1+1', '+A1', '-1+A1', '@SUM(A1)', ' =1', '＝1'])
    assert.equal(csvLine([cell]), `'${cell}\n`);
  for (const mark of ';\t\r\n') assert.equal(csvLine([`a${mark}=1`]), `"a${mark}'=1"\n`);
});
