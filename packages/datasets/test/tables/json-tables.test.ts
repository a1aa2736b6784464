import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { gzipSync } from 'node:zlib';
import { temporaryFolder } from '../../../../test/temporary-folder.ts';
import { jsonLinesOf, readFiles } from '../../../documents/test/setting.ts';
import { readTable } from '../../src/images/read-table.ts';
import { sketchData } from '../../src/sketch/sketch-data.ts';
import { readSchema } from '../../src/tables/declared-schema.ts';
import { encodeTable } from '../../src/tables/encode-table.ts';
import { inferSchema } from '../../src/tables/infer-schema.ts';
import { readRows } from '../../src/tables/read-rows.ts';

function saved(t: TestContext, name: string, content: string | Buffer): string {
  const path = join(temporaryFolder(t), name);
  writeFileSync(path, content);
  return path;
}

const records = Array.from({ length: 300 }, (_, at) => ({
  patient: `9007199254741${100 + at}`,
  age: 40 + (at % 37) / 4,
  ward: at % 5 ? 'North' : 'South',
  died: at % 3 === 0,
  pulse: at < 220 ? null : 60 + (at % 23),
}));
const csv = [Object.keys(records[0]), ...records.map(Object.values)].join('\n');
const lines = jsonLinesOf(records);

async function resultOf(path: string) {
  const { columns, label } = await inferSchema([path], { label: 'died' });
  const table = await encodeTable([path], { kind: 'table', reading: 2, columns, label }, { unit: 'patient' });
  const { sample, read } = table.columns.find(({ input }) => input === 'features');
  const features = new Float32Array(table.rows * sample[0]);
  for (let row = 0; row < table.rows; row++) void read(row, features, row * sample[0]);
  assert.equal(table.rows, records.length);
  return { columns, label, features, marks: table.marks, example: await readSchema(path, { label: 'died' }) };
}

for (const [name, content] of Object.entries({
  'lines.jsonl': lines,
  'array.json': JSON.stringify(records, null, 2),
  'packed.jsonl.gz': gzipSync(lines),
  'windows.txt': Buffer.from(`\ufeff${lines.replaceAll('\n', '\r\n\r\n')}`, 'utf16le'),
  'sparse.ndjson': lines.replaceAll(',"pulse":null', '').replaceAll('"age":41', '"Age":41'),
  'python.jsonl': lines.replaceAll('null', 'NaN').replace(/"(\d+)"/g, '$1'),
}))
  test(`${name} gives the schema, features and privacy marks of the CSV`, async (t) => {
    assert.deepEqual(await resultOf(saved(t, name, content)), await resultOf(saved(t, 'a.csv', csv)));
  });

test('readRows reports broken lines, and reads the JSON of a folder only without other tables', async (t) => {
  const folder = dirname(saved(t, 'a.jsonl', '{"a":1,"b":2}\n\n{"a":\n{"a":3,"b":4}'));
  async function read(): Promise<string> {
    const all: unknown[] = [];
    await readRows([folder], { names: ['a'], onWarning: (text) => all.push(text) }, () => ({
      row: (cells) => all.push(cells),
      malformed: (problem, row) => all.push(`${row}: ${problem}`),
    }));
    return all.join('|');
  }
  assert.equal(await read(), '1,2|3: it is not a valid JSON object|3,4');
  writeFileSync(join(folder, 'b.csv'), 'a,b\n5,6\n');
  assert.match(await read(), /^JSON Lines .* not read: .*a\.jsonl[^|]*\|5,6$/);
});

test('nested JSON is recognized as a copy of a protected CSV', async (t) => {
  const copy = saved(t, 'a.jsonl', jsonLinesOf(records.map(({ died, ...visit }) => ({ died, visit }))));
  const { stored } = await sketchData([saved(t, 'a.csv', csv)]);
  assert.equal((await sketchData([copy])).fileSharing(stored), copy);
});

test('readTable reads the labels of images from JSON, and quotes no record', (t) => {
  const labels = [
    { file: 'a.png', label: 0 },
    { file: 'b.png', label: 1 },
  ];
  const read = (content: string) => readTable(saved(t, 'labels', content), '.', ['a.png', 'b.png']);
  for (const content of [jsonLinesOf(labels), JSON.stringify(labels)])
    assert.deepEqual(read(content)?.labels, ['0', '1']);
  assert.throws(() => read('gone.png,Zebulon,ill\na.png,Ann,well\nb.png,Ben,well\n'), /among 3 unnamed/);
});

const people = (line: (name: string, at: number) => string): string =>
  Array.from('abcdefgh', (letter, at) => `${line(`Zebulon ${letter}`, at)}\n`).join('');
const notes = people((name) => `${name} has a bad cough today,${name} must stay at home now`);

for (const [name, content] of Object.entries({
  'numbers.csv': people((name, at) => `${name},${40 + at},1`),
  'words.csv': people((name) => `${name},positive`),
  'notes.csv': notes,
  'value.csv': `name,age,status\n${people((name, at) => `${name},${40 + at},${at % 2 ? 'died' : 'alive'}`)}`,
  'arrays.jsonl': people((name, at) => JSON.stringify([name, at])),
  'keys.jsonl': people((name, at) => JSON.stringify({ [name]: at })),
  'python.txt': people((name, at) => `{'name': '${name}', 'age': ${at}}`),
  'rows.xml': people((name, at) => `<row name="${name}" age="${at}"/>`),
}))
  test(`no message about ${name} quotes a record`, async (t) => {
    await assert.rejects(inferSchema([saved(t, name, content)], { label: 'died' }), {
      code: 'bad-data-path',
      message: /^(?!.*Zebulon).*(no column|no records)/s,
    });
    for (const options of [{}, { field: 'note' }, { units: {} }]) {
      const { reasons, report } = await readFiles(t, { [name]: content }, options);
      assert.doesNotMatch(JSON.stringify([reasons, report.warnings]), /Zebulon/);
    }
  });

test('a header may have the names of its own values', async (t) => {
  const rows = records.map(
    ({ died }, at) => `${at % 2 ? 'smoker' : 'never'},${at / 7},${died ? 'died' : 'alive'}`,
  );
  const path = saved(t, 'a.csv', ['smoker,450,died', ...rows].join('\n'));
  assert.equal((await inferSchema([path], { label: 'died' })).label?.name, 'died');
});

test('a column under a doubtful header is chosen by the name that the message shows', async (t) => {
  assert.match((await readFiles(t, { 'a.csv': notes })).reasons[0], /column 2/);
  assert.match((await readFiles(t, { 'a.csv': notes }, { field: 'column 2' })).texts[0], /stay at home/);
});
