import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { parquetWriteBuffer } from 'hyparquet-writer';
import { fc } from '../../../../test/properties.ts';
import { temporaryFolder } from '../../../../test/temporary-folder.ts';
import { runsOf } from '../../../../test/thorough.ts';
import type { UnitOptions } from '../../src/formats/reading.ts';
import { readTexts } from '../../src/read-texts.ts';
import { MemoryTaker } from '../memory-taker.ts';
import { mill } from '../setting.ts';

const visits = [
  { patient: 7, text: mill.french },
  { patient: 12, text: mill.german },
  { patient: 7, text: mill.polish },
];
const units = ['7', '12', '7'];
const lines = (records: readonly unknown[]): string =>
  records.map((each) => `${JSON.stringify(each)}\n`).join('');
const quoted = (text: string): string => `"${text.replaceAll('"', '""')}"`;
const cells = (delimiter: string): string =>
  [['patient', 'text'], ...visits.map(({ patient, text }) => [`0${patient}.0`, quoted(text)])]
    .map((row) => `${row.join(delimiter)}\n`)
    .join('');

/** The texts of files in a folder, and whose they are. */
async function readUnits(
  t: TestContext,
  files: Readonly<Record<string, string | Uint8Array>>,
  options: { readonly units: UnitOptions; readonly field?: string; readonly badRowsMax?: number },
) {
  const folder = temporaryFolder(t);
  for (const [name, content] of Object.entries(files)) writeFileSync(join(folder, name), content);
  const taker = new MemoryTaker();
  const { left, documents } = await readTexts([folder], taker, options);
  return {
    units: taker.pieces.map(({ unit }) => unit),
    texts: taker.texts,
    reasons: left.map(({ reason }) => reason),
    documents,
  };
}

test('every format with records tells whose each one is, however it writes the value', async (t) => {
  const parquet = parquetWriteBuffer({
    columnData: [
      { name: 'patient', data: visits.map(({ patient }) => patient), type: 'INT32' },
      { name: 'text', data: visits.map(({ text }) => text), type: 'STRING' },
    ],
  });
  const files = {
    'a.csv': cells(','),
    'a.tsv': cells('\t'),
    'a.txt': cells(';'),
    'a.jsonl': lines(visits),
    'a.json': JSON.stringify({ data: visits.map((visit) => ({ ...visit, patient: ` ${visit.patient}` })) }),
    'a.parquet': new Uint8Array(parquet),
  };
  for (const [name, content] of Object.entries(files)) {
    const read = await readUnits(t, { [name]: content }, { units: { field: 'patient' } });
    assert.deepEqual(read.units, units, name);
    assert.deepEqual(
      read.texts.map((text) => text.trim()),
      visits.map(({ text }) => text.trim()),
      name,
    );
    assert.deepEqual(read.reasons, [], name);
  }
  const nested = visits.map(({ patient, text }) => ({ who: { id: patient }, note: { text } }));
  const inner = await readUnits(t, { 'a.jsonl': lines(nested) }, { units: { field: 'who.id' } });
  assert.deepEqual(inner.units, units);
});

test('a file in which nothing says whose its texts are ends the reading, with its name and fields', async (t) => {
  const refusal = (files: Readonly<Record<string, string>>, message: RegExp) =>
    assert.rejects(readUnits(t, files, { units: { field: 'person' } }), { code: 'no-unit', message });
  for (const [name, content] of [
    ['a.csv', cells(',')],
    ['a.jsonl', lines(visits)],
  ] as const)
    await refusal(
      { [name]: content },
      new RegExp(`^Cannot use .*${name}: no field "person"; there are: patient, text$`),
    );
  const good = lines(visits.map(({ patient: person, text }) => ({ person, text })));
  await refusal({ 'a.jsonl': good, 'b.txt': mill.french }, /b\.txt: text files have no field "person"/);
});

test('a record that is nobody’s is left out alone, however many there are', async (t) => {
  const others = Array.from({ length: 30 }, (_, index) => ({ patient: index % 2 ? '' : null, text: 'b' }));
  const all = [...visits, ...others];
  const parquet = parquetWriteBuffer({
    columnData: [
      { name: 'patient', data: all.map(({ patient }) => `${patient ?? ''}`), type: 'STRING' },
      { name: 'text', data: all.map(({ text }) => text), type: 'STRING' },
    ],
  });
  const files = {
    'a.jsonl': lines(all),
    'a.json': JSON.stringify(all),
    'b.json': JSON.stringify({ data: all }),
    'a.csv': ['patient,text', ...all.map(({ patient, text }) => `${patient ?? ''},${quoted(text)}`)].join(
      '\n',
    ),
    'a.parquet': new Uint8Array(parquet),
  };
  for (const [name, content] of Object.entries(files)) {
    const read = await readUnits(t, { [name]: content }, { units: { field: 'patient' }, badRowsMax: 0 });
    assert.deepEqual(read.units, units, name);
    assert.deepEqual(
      read.reasons,
      ['only its malformed rows: 30 of 33; record 4 has no value in the field "patient"'],
      name,
    );
  }
});

test('where records count for themselves, none decides where others have their text, or whether they count', async (t) => {
  const notes = visits.map(({ text }) => ({ note: 'of a miller, who lives at the river', content: text }));
  const alone = await readUnits(t, { 'a.jsonl': lines(notes) }, { units: {} });
  assert.deepEqual(
    alone.texts,
    visits.map(({ text }) => text),
  );
  const other = { text: mill.greek, content: '' };
  const broken = '{"content": "\n'.repeat(20);
  const files = { 'a.jsonl': `${lines([other, ...notes])}${broken}`, 'b.jsonl': lines(notes) };
  const all = await readUnits(t, files, { units: {} });
  assert.deepEqual(all.texts, [mill.greek, ...alone.texts, ...alone.texts]);
  assert.deepEqual(new Set(all.units), new Set([undefined]));
  const unnamed = lines(visits.map(({ text }) => ({ remark: text })));
  const { documents, reasons } = await readUnits(t, { 'a.jsonl': unnamed }, { units: {} });
  assert.deepEqual(
    [documents, reasons],
    [
      0,
      ['no recognized text field. Hint: Try `--field remark`, or `--prompt-field NAME --answer-field NAME`'],
    ],
  );
  const named = await readUnits(t, { 'a.jsonl': unnamed }, { units: {}, field: 'remark' });
  assert.equal(named.documents, 3);
});

test('a long identifier is one unit in JSON, CSV and Parquet, and a rounded one is reported', async (t) => {
  const id = 248_223_065_695_093_496n;
  const parquet = (data: readonly (number | bigint)[], type: 'INT64' | 'DOUBLE' | 'FLOAT'): Uint8Array =>
    new Uint8Array(
      parquetWriteBuffer({
        columnData: [
          { name: 'Patient', data: [...data], type },
          { name: 'text', data: data.map(() => mill.french), type: 'STRING' },
        ],
      }),
    );
  const files = {
    'a.jsonl': `{"PATIENT": ${id}, "text": "a"}\n`,
    'b.csv': `patient,text\n${id},b\n2.48223E+17,c\n`,
    'c.parquet': parquet([id], 'INT64'),
    'd.parquet': parquet([Number(id)], 'DOUBLE'),
    'e.parquet': parquet([Number(id)], 'FLOAT'),
  };
  const read = await readUnits(t, files, { units: { field: 'patient' } });
  assert.deepEqual(read.units, Array(4).fill('248223065695093000'));
  assert.equal(read.reasons.length, 2);
  for (const reason of read.reasons)
    assert.match(reason, /rounded .* in the field "patient" .*export it as text/);
});

test('an optional field groups the records that name a unit in it, and is not taken from their content', async (t) => {
  const messages = [
    { role: 'user', content: 'Who?' },
    { role: 'assistant', content: 'The miller.' },
  ];
  const parquet = parquetWriteBuffer({
    columnData: [
      { name: 'Conversation', data: [7], type: 'INT32' },
      { name: 'text', data: ['parquet'], type: 'STRING' },
    ],
  });
  const files = {
    'a.csv': `CONVERSATION,text\nc-1,first\n,blank\nc-1,second\n`,
    'b.jsonl': lines([
      { text: 'none' },
      { Conversation: 'C 1', messages },
      { conversation: messages },
      { conversation: JSON.stringify(messages) },
    ]),
    'c.parquet': new Uint8Array(parquet),
    'd.txt': mill.french,
  };
  const read = await readUnits(t, files, { units: { field: 'conversation', isOptional: true } });
  const none = undefined;
  assert.deepEqual([read.units, read.reasons], [['c1', none, 'c1', none, 'c1', none, none, '7', none], []]);
  const documents = lines([{ document: 'Its own text.' }, { document: 'a.pdf', text: 'A chunk.' }]);
  const chunks = await readUnits(
    t,
    { 'a.jsonl': documents },
    { units: { field: 'document', isOptional: true } },
  );
  assert.deepEqual(chunks.units, [none, 'apdf']);
});

test('records that identify people are refused until the owner names the privacy unit', async (t) => {
  const notes = visits.map(({ patient, text }) => ({ PatientID: `P${patient}`, text }));
  const columnData = ['PatientID', 'text'].map((name) => ({ name, data: notes.map((note) => note[name]) }));
  const read = (files, field) => readUnits(t, files, { units: { field, isOptional: field !== 'PatientID' } });
  for (const files of [
    { 'a.jsonl': lines(notes) },
    { 'a.parquet': new Uint8Array(parquetWriteBuffer({ columnData })) },
    { 'a.csv': cells(',').replace('patient', 'PatientID') },
    Object.fromEntries(notes.map((note, at) => [`${at}.json`, JSON.stringify(note)])),
  ]) {
    await assert.rejects(read(files, 'document'), /add unit=PatientID to --privacy.*unit=row/);
    assert.equal(new Set((await read(files, 'PatientID')).units).size, 2);
    assert.equal((await read(files, 'row')).documents, 3);
  }
  const topics = lines(visits.map(({ text }) => ({ subject: 'history', user: 'Is it 5 yet?', text })));
  assert.equal((await read({ 'a.jsonl': topics }, 'document')).documents, 3);
});

test('a broken row neither changes the delimiter of a table nor takes in the rows of other units', async (t) => {
  const rows = Array.from({ length: 30 }, (_, index) => `${index};Visit ${index}, no fever, well\n`).join('');
  const read = (first: string) =>
    readUnits(t, { 'a.csv': `patient;text\n${first}${rows}` }, { units: { field: 'patient' } });
  const { texts } = await read('');
  for (const first of ['new;a, b; c; d; e; f; g; h, i\n', 'new\n'.repeat(3), '77;"open\n'])
    assert.deepEqual((await read(first)).texts, texts, first);
  for (const first of ['new;"open\n', '77;"open\nin two lines\n'])
    await assert.rejects(read(first), {
      code: 'no-unit',
      message: /a\.csv: .*unclosed or unescaped quotation mark/,
    });
});

/** What tables and JSON are made of, and other formats begin with. */
const anyText = fc
  .array(
    fc.constantFrom(
      ...[
        'mill',
        'text',
        'café',
        'Привет',
        '日本語',
        '12',
        ' ',
        '"',
        ';',
        ',',
        '\t',
        '|',
        '\n',
        '\r\n',
        '“q”',
      ],
      ...['<b>x</b>', '# title', '{"a": 1}', 'From x 12:30', 'user: hi', '\\', 'null', 'patient'],
    ),
    { minLength: 1, maxLength: 12 },
  )
  .map((parts) => parts.join(''));
const writers = {
  'a.csv': (rows: readonly string[]) =>
    ['id,text', ...rows.map((text, id) => `${id},${quoted(text)}`)].join('\r\n'),
  'a.jsonl': (rows: readonly string[]) => lines(rows.map((text) => ({ text }))),
  'a.json': (rows: readonly string[]) => JSON.stringify(rows.map((text) => ({ text }))),
};

test('a record more or less changes no other one, whatever it says', async (t) => {
  await fc.assert(
    fc.property(
      fc.array(anyText, { minLength: 2, maxLength: 30 }),
      fc.nat(),
      fc.constantFrom(...Object.keys(writers)) as fc.Arbitrary<keyof typeof writers>,
      async (rows, chosen, name) => {
        const read = async (some: readonly string[]): Promise<readonly string[]> =>
          (await readUnits(t, { [name]: writers[name](some) }, { units: {} })).texts;
        const place = chosen % rows.length;
        const all = await read(rows);
        const [own = ''] = await read([rows[place] as string]);
        const without = [...all];
        if (own !== '') without.splice(all.indexOf(own), 1);
        assert.deepEqual((await read(rows.toSpliced(place, 1))).toSorted(), without.toSorted());
      },
    ),
    { numRuns: runsOf(1_000) },
  );
});
