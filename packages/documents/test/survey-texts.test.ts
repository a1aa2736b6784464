import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { parquetWriteBuffer } from 'hyparquet-writer';
import { temporaryFolder } from '../../../test/temporary-folder.ts';
import { findTexts } from '../src/selection/find-texts.ts';
import { surveyFiles, surveyTexts } from '../src/survey-texts.ts';
import { mill, readFiles } from './setting.ts';

function survey(t: TestContext, name: string, content: string | Uint8Array, field?: string) {
  const path = join(temporaryFolder(t), name);
  writeFileSync(path, content);
  return surveyFiles(findTexts([path], {}), { field }, Number.POSITIVE_INFINITY);
}

const [early, late] = ['The mill stood empty for many years.', 'Nobody in the village knew the reason.'];
const columns = [
  { name: 'early', example: early },
  { name: 'late', example: late },
];

test('surveyFiles offers the text columns of skipped and of read tables; other reports have none', async (t) => {
  const csv = `id,early,late\n1,${early},${late}\n`;
  const parquet = parquetWriteBuffer({
    columnData: columns.map(({ name, example }) => ({ name, data: [example], type: 'STRING' as const })),
  });
  for (const [name, content] of Object.entries({ 'a.csv': csv, 'a.parquet': new Uint8Array(parquet) })) {
    const [left] = (await survey(t, name, content)).left;
    assert.deepEqual([left?.question, left?.columns], ['columns', columns]);
    assert.deepEqual((await survey(t, name, content, 'late')).read[0]?.columns, columns);
    assert.deepEqual((await survey(t, name, content, 'other')).left[0]?.columns, columns);
  }
  const { report } = await readFiles(t, { 'a.csv': csv });
  assert.deepEqual(Object.keys(report.left[0] ?? {}), ['path', 'reason', 'code']);
});

test('surveyFiles shows no credential as an example', async (t) => {
  const csv = `early,late,password\nThe wifi password is Xk7#pq92Lm.,${late},hunter22\n${early},${late},hunter23\n`;
  assert.deepEqual((await survey(t, 'a.csv', csv)).left[0]?.columns, columns);
  const list = await survey(t, 'passwords.csv', 'site,word\nbank,hunter22\n');
  assert.equal(list.left[0]?.columns, undefined);
});

test('surveyFiles asks for the languages of translations, and names those that it found', async (t) => {
  const [asked] = (await survey(t, 'a.csv', `source,target\n${early},${late}\n`)).left;
  assert.deepEqual(
    [asked?.question, asked?.columns?.map(({ name }) => name)],
    ['languages', ['source', 'target']],
  );
  const [read] = (await survey(t, 'a.csv', `en,de\n${early},${late}\n`)).read;
  assert.deepEqual(read?.languages, ['English', 'German']);
});

test('surveyFiles offers constant columns last', async (t) => {
  const [asked] = (
    await survey(t, 'a.csv', `English,German,${early},${late}\nEnglish,German,${late},${early}\n`)
  ).left;
  assert.deepEqual(
    asked?.columns?.map(({ name }) => name.at(-1)),
    ['3', '4', '1', '2'],
  );
});

test('surveyTexts names an encoding that was guessed', async (t) => {
  const path = join(temporaryFolder(t), 'a.txt');
  writeFileSync(path, mill.french, 'latin1');
  assert.deepEqual((await surveyTexts([path], {})).warnings, [
    `${path}: the encoding was guessed (windows-1252). If characters are wrong, save the file as UTF-8.`,
  ]);
});
