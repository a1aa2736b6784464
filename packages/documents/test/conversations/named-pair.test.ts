import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parquetWriteBuffer } from 'hyparquet-writer';
import Papa from 'papaparse';
import { jsonLinesOf, readFiles } from '../setting.ts';

function filesOf(...records: Record<string, unknown>[]) {
  const columnData = Object.keys(records[0]).map((name) => ({
    name,
    data: records.map((each) => each[name]),
  }));
  return [
    { 'a.jsonl': jsonLinesOf(records) },
    { 'a.json': JSON.stringify(records.length > 1 ? records : records[0], null, 1) },
    { 'a.csv': Papa.unparse(records) },
    { 'a.tsv': Papa.unparse(records, { delimiter: '\t' }) },
    { 'a.parquet': new Uint8Array(parquetWriteBuffer({ columnData })) },
  ];
}

/** In each format, with privacy units and without. */
async function* readings(t, records, [promptField, answerField]: string[] = []) {
  for (const files of filesOf(...records))
    for (const units of [undefined, {}]) yield await readFiles(t, files, { promptField, answerField, units });
}

const [mr, ref] = [
  'name[The Mill], area[city centre], food[French]',
  'The Mill serves French food in the centre.',
];

test('named columns give the conversation of prompt and completion', async (t) => {
  for (const [record, pair, completion] of [
    [{ id: 7, mr, ref }, ['mr', 'ref'], ref],
    [{ system: 'Be brief.', mr, ref }, ['mr', 'ref'], ref],
    [{ question: ref, answer: mr }, ['answer', 'question'], ref],
    [{ text: mr, label: 0 }, ['text', 'label'], '0'],
    [{ text: mr, label: 0, stars: 2, label_text: 'negative' }, ['text', 'label_text'], 'negative'],
    [{ text: mr, stars: 2 }, ['text', 'stars'], '2'],
    [{ text: mr, spam: true }, ['text', 'spam'], 'true'],
    [{ mr, chosen: ref, rejected: 'No idea.' }, ['mr', 'chosen'], ref],
  ]) {
    const usual = await readFiles(t, {
      'a.jsonl': jsonLinesOf([{ system: record.system, prompt: mr, completion }]),
    });
    for await (const { texts, turns, reasons } of readings(t, [record], pair))
      assert.deepEqual([texts, turns, reasons], [usual.texts, usual.turns, []]);
  }
});

test('a named answer may be nested, and an object is learned as JSON', async (t) => {
  const files = { 'a.jsonl': jsonLinesOf([{ mr, gold: { call: { name: 'book', seats: [2] } } }]) };
  const { turns } = await readFiles(t, files, { promptField: 'mr', answerField: 'gold.call' });
  assert.equal(turns[0][1].content, '{"name":"book","seats":[2]}');
});

test('incomplete and bad pairs are left out and counted', async (t) => {
  const records = [{}, { mr: '' }, { ref: null }, { correct: false }].map((change) => ({
    mr,
    ref,
    correct: true,
    ...change,
  }));
  for await (const { texts, reasons } of readings(t, records, ['mr', 'ref'])) {
    assert.equal(texts.length, 1);
    assert.match(reasons.join(), /without a prompt or an answer: 2 of 4.*marked as bad: 1 of 4/);
  }
  for await (const { reasons } of readings(t, [{ mr, rejected: ref }], ['mr', 'rejected']))
    assert.match(reasons.join(), /never trained on/);
});

test('messages list the columns and name the options', async (t) => {
  for await (const { reasons } of readings(t, [{ mr, ref }], ['mr', 'reference']))
    assert.deepEqual(reasons, ['no field "reference"; there are: mr, ref']);
  for await (const { reasons } of readings(t, Array(2).fill({ mr, ref })))
    assert.match(reasons.join(), /--prompt-field NAME --answer-field NAME/);
  for (const category of ['card_arrival', 3])
    for await (const { report } of readings(t, [{ text: ref, category }]))
      assert.match(String(report.warnings), /not trained on: "category".*--answer-field "category"/);
  for (const [options, message] of [
    [{ promptField: 'mr' }, /Add --answer-field/],
    [{ promptField: 'mr', answerField: 'mr' }, /two different/],
    [{ field: 'mr', answerField: 'ref' }, /Omit --field/],
  ])
    await assert.rejects(readFiles(t, filesOf({ mr, ref })[0], options), message);
});
