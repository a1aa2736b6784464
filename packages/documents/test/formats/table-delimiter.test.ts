import assert from 'node:assert/strict';
import { test } from 'node:test';
import { readFiles } from '../setting.ts';

const texts = [1, 2, 3, 4, 5, 6].map((n) => `Dear customer, your order number ${n} has been shipped today`);
const titles = ['Exported: 2026-01-01\nSource: shop\n\n', 'Exported: Jan 1, 2026\n', '  \n', '\n \t\n'];

for (const delimiter of [';', '\t', '|'])
  test(`delimiterOf finds ${JSON.stringify(delimiter)} below titles and among blank lines`, async (t) => {
    for (const names of [
      ['id', 'text'],
      ['Nr', 'Bemerkung'],
    ])
      for (const title of ['', ...titles])
        for (const between of ['\n', '\n   \n']) {
          const rows = [names, ...texts.map((text, id) => [id, text])].map((row) => row.join(delimiter));
          const file = `${title}${rows.join(between)}\n`;
          assert.deepEqual((await readFiles(t, { 'a.csv': file })).texts, texts, file);
          if (names[1] === 'text')
            assert.deepEqual((await readFiles(t, { 'a.csv': file }, { units: {} })).texts, texts, file);
        }
  });

test('delimiterOf copes with short rows, one column, no names, and other delimiters in cells', async (t) => {
  const lines = (write: (text: string, id: number) => string): string => `${texts.map(write).join('\n')}\n`;
  const semicolons = lines((text, id) => `${id};${text}`);
  for (const file of [
    `id;text\n${semicolons}7\n`,
    `Columns: id, text\nid;text\n${semicolons}`,
    `Exported today\n${semicolons}`,
    `Exported today\n\ntext\n${lines((text) => text)}`,
    ` \ntext\n${lines((text) => text)}`,
    `Exported today\nid; text\n${lines((text, id) => `${id}; "${text}"`)}`,
    `Nr,Bemerkung,Tags\n7\n${lines((text, id) => `${id},"${text}",a|b`)}`,
  ])
    assert.deepEqual((await readFiles(t, { 'a.csv': file })).texts, texts, file);
});
