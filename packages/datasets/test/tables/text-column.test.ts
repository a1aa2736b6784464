import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import type { SettingsOf, TokenizerFile } from '@murmuration/base';
import { byteTokenizer } from '@murmuration/tokenizer';
import { temporaryFolder } from '../../../../test/temporary-folder.ts';
import { encodeTable, findTextColumn } from '../../src/index.ts';

function tableOf(t: TestContext, text: string): readonly string[] {
  const path = join(temporaryFolder(t), 'notes.csv');
  writeFileSync(path, text);
  return [path];
}

const schema: SettingsOf<'table'> = {
  kind: 'table',
  columns: [{ name: 'text', type: 'text', context: 5, tokenizer: {} as TokenizerFile }],
  label: { name: 'outcome', classes: ['a', 'b'] },
};

test('encodeTable truncates and pads texts between their special tokens, and counts the truncated', async (t) => {
  const paths = tableOf(
    t,
    'outcome,note\r\na,abcd\r\nb,"x\r\ny"\r\nb,NA\r\na,\r\n,too long and unlabeled\r\n',
  );
  const { rows, columns } = await encodeTable(paths, schema, { tokenizer: byteTokenizer, field: 'note' });
  const read = (name: string): number[][] =>
    Array.from({ length: rows }, (_, row) => {
      const target = new BigInt64Array(7).fill(9n);
      columns.find(({ input }) => input === name)?.read(row, target, 1);
      return Array.from(target, Number);
    });
  assert.deepEqual(read('input_ids'), [
    [9, 256, 97, 98, 99, 257, 9],
    [9, 256, 120, 10, 121, 257, 9],
    [9, 256, 78, 65, 257, 0, 9],
    [9, 256, 257, 0, 0, 0, 9],
  ]);
  assert.deepEqual(read('attention_mask').slice(2), [
    [9, 1, 1, 1, 1, 0, 9],
    [9, 1, 1, 0, 0, 0, 9],
  ]);
  assert.deepEqual(columns.find(({ truncated }) => truncated)?.truncated, { count: 1, context: 5 });
});

test('findTextColumn goes by the words in the cells, and with a privacy unit by the header alone', async (t) => {
  const note = 'The patient has had no fever since Tuesday and sleeps well';
  const paths = tableOf(t, `patient,ward,note,outcome\n1,east,${note},a\n2,west,${note},b\n`);
  const label = 'outcome';
  assert.equal(await findTextColumn(paths, { label }), 'note');
  await assert.rejects(findTextColumn(paths, { label, unit: 'patient' }), /any of "ward", "note".*--field/);
  await assert.rejects(findTextColumn(paths, { label, field: 'report' }), /no column "report"/);
  assert.equal(
    await findTextColumn(tableOf(t, 'patient,x,outcome\n1,hi,a\n'), { label, unit: 'patient' }),
    'x',
  );
});
