import assert from 'node:assert/strict';
import { test } from 'node:test';
import { fc } from '../../../../test/properties.ts';
import { fittingTable, formatTable } from '../../src/terminal/table.ts';
import { textWidth } from '../../src/words/text-width.ts';

test('fittingTable leaves out the last columns where they do not fit, and never the first', () => {
  const [header, rows] = [['peer', 'round', 'sent'], [['one', '7', '12 kB']]] as const;
  assert.equal(fittingTable(header, rows, 80), formatTable(header, rows));
  assert.equal(fittingTable(header, rows, 18), formatTable(['peer', 'round'], rows));
  assert.equal(fittingTable(header, rows, 1), formatTable(['peer'], rows));
});

test('formatTable aligns the first column to the left and numbers to the right', () => {
  const table = formatTable(
    ['language', 'common', 'alone'],
    [
      ['French', '1.234', '12.5'],
      ['日本語', '–'],
    ],
  );
  assert.equal(
    table,
    [
      'language  common  alone',
      '────────  ──────  ─────',
      'French     1.234   12.5',
      '日本語         –',
    ].join('\n'),
  );
});

test('formatTable follows another alignment, and shows only a header when there are no rows', () => {
  assert.equal(formatTable(['a', 'bbb'], [['1', '2']], ['right', 'left']), 'a  bbb\n─  ───\n1  2');
  assert.equal(formatTable(['a', 'b'], []), 'a  b\n─  ─');
});

test('formatTable keeps columns in line whatever is in the cells', async () => {
  const cell = fc.string({ unit: 'grapheme', maxLength: 8 });
  await fc.assert(
    fc.property(fc.array(fc.tuple(cell, cell), { maxLength: 5 }), (rows) => {
      const lines = formatTable(
        ['name', 'value'],
        rows.map(([name, value]) => [name, `${value}|`]),
      ).split('\n');
      assert.equal(lines.length, rows.length + 2);
      const width = textWidth(lines[1] as string);
      for (const line of lines.slice(2)) assert.equal(textWidth(line), width, JSON.stringify(line));
    }),
  );
});
