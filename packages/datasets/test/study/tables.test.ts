import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { temporaryFolder } from '../../../../test/temporary-folder.ts';
import { readFiles } from '../../../documents/test/setting.ts';
import { readItems } from '../../src/study/read-items.ts';

async function studied(t: TestContext, table: string, field?: string) {
  const path = join(temporaryFolder(t), 'table.csv');
  writeFileSync(path, table);
  const { files } = await readItems({ paths: [path], field });
  return files[0].items.map((item) =>
    'text' in item ? item.text : item.turns.map(({ content }) => content),
  );
}

const notes = [
  'It must be oiled after every use and covered at night. It is on loan.',
  'It takes two days to cool down after a firing.',
];
const tools = `Name,Room,Notes\nLathe,Cellar,${notes[0]}\nKiln,Yard,${notes[1]}\n`;

test('the name of a row enters study material, and no other training', async (t) => {
  assert.deepEqual(await studied(t, tools), [`Lathe: ${notes[0]}`, `Kiln: ${notes[1]}`]);
  const { texts, report } = await readFiles(t, { 'tools.csv': tools });
  assert.deepEqual(texts, notes);
  assert.match(String(report.warnings), /"Name" is trained on only in study material/);
  assert.deepEqual(
    (await readFiles(t, { 'tools.csv': tools }, { units: {}, field: 'Notes', isStudied: true })).texts,
    notes,
  );
  for (const [table, field] of [
    [tools, 'Notes'],
    [tools.replace('Name', 'Patient')],
    [tools.replace('Notes', 'text')],
  ])
    assert.equal((await studied(t, table, field)).join(' '), notes.join(' '));
});

test('the name of a row passes the credential filter', async (t) => {
  const texts = (await studied(t, tools.replace('Lathe', 'password: Tr0ub4dor-77'))).join();
  assert.doesNotMatch(texts, /Tr0ub4dor/);
  assert.match(texts, /Kiln: It takes/);
});

test('a FAQ may name its columns in its own language', async (t) => {
  const pair = ['कमरा 1 कब खुलता है?', 'यह सुबह 7 बजे खुलता है।'];
  for (const header of ['प्रश्न,उत्तर', 'Frage,Antwort', 'Question,Réponse', 'คำถาม,คำตอบ'])
    assert.deepEqual(await studied(t, `${header}\n${pair}\n`), [pair]);
});

test('the name of a row may be in any column', async (t) => {
  assert.deepEqual(await studied(t, `Notes,Name\n${notes[1]},Kiln\n`), [`Kiln: ${notes[1]}`]);
});
