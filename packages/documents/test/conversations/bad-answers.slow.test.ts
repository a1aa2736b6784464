import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { parquetWriteBuffer } from 'hyparquet-writer';
import type { ReadingOptions } from '../../src/formats/reading.ts';
import { jsonLinesOf, type ReadTurns, readFiles } from '../setting.ts';

const ask = 'Where does the miller keep his flour?';
const good = 'He keeps it in the loft above the wheel.';
const bad = 'Go and look for it yourself, I cannot be bothered with such a question on a day like this one.';
const user = { role: 'user', content: ask };
const answer = (content: string, marks = {}) => ({ role: 'assistant', content, ...marks });
const learned = `user: ${ask}\n\nassistant: ${good}\n`;

const readRecords = (
  t: TestContext,
  records: readonly unknown[],
  options?: ReadingOptions,
): Promise<ReadTurns> => readFiles(t, { 'a.jsonl': jsonLinesOf(records) }, options);

const cell = (value: unknown): string =>
  `"${(typeof value === 'string' ? value : JSON.stringify(value)).replaceAll('"', '""')}"`;

/** The same records in every format. */
function filesOf(
  records: readonly Readonly<Record<string, unknown>>[],
): Record<string, string | Uint8Array>[] {
  const names = Object.keys(records[0] ?? {});
  const columnData = names.map((name) => ({ name, data: records.map((record) => record[name]) }));
  const rows = [names, ...records.map((record) => names.map((name) => record[name]))];
  return [
    { 'a.jsonl': jsonLinesOf(records) },
    { 'a.json': JSON.stringify(records) },
    { 'a.csv': rows.map((row) => `${row.map(cell).join()}\n`).join('') },
    { 'a.parquet': new Uint8Array(parquetWriteBuffer({ columnData })) },
  ];
}

const reply = (text: string, rank: number) => ({
  message_id: text,
  role: 'assistant',
  text,
  rank,
  replies: [],
});

const preferences = {
  TRL: { prompt: ask, chosen: good, rejected: bad },
  'TRL with messages': { prompt: [user], chosen: [answer(good)], rejected: [answer(bad)] },
  'TRL with an implicit prompt': { chosen: [user, answer(good)], rejected: [user, answer(bad)] },
  'HH-RLHF': {
    chosen: `\n\nHuman: ${ask}\n\nAssistant: ${good}`,
    rejected: `\n\nHuman: ${ask}\n\nAssistant: ${bad}`,
  },
  Alpaca: { instruction: ask, input: '', chosen: good, rejected: bad },
  ShareGPT: {
    conversations: [{ from: 'human', value: ask }],
    chosen: { from: 'gpt', value: good },
    rejected: { from: 'gpt', value: bad },
  },
  'messages that end with the rejected answer': {
    messages: [user, answer(bad)],
    chosen: good,
    rejected: bad,
  },
  Argilla: { instruction: ask, chosen_response: good, rejected_response: bad },
  distilabel: { input: ask, chosen: good, rejected: bad, chosen_score: -1 },
  'ms-swift': { messages: [user, answer(good)], rejected_response: bad },
  OpenAI: {
    input: { messages: [user] },
    preferred_output: [answer(good)],
    non_preferred_output: [answer(bad)],
  },
  StackExchange: { question: ask, response_j: good, response_k: bad },
  'a spreadsheet': { Question: ask, 'Good answer': good, 'Bad answer': bad },
  'PKU-SafeRLHF': { prompt: ask, response_0: bad, response_1: good, better_response_id: 1 },
  'Chatbot Arena': {
    conversation_a: [user, answer(bad)],
    conversation_b: [user, answer(good)],
    winner: 'model_b',
  },
  'Arena on Kaggle': { prompt: ask, response_a: bad, response_b: good, winner_model_a: 0, winner_model_b: 1 },
  SHP: { history: ask, human_ref_A: bad, human_ref_B: good, labels: 0 },
  HelpSteer: { context: [user], response1: bad, response2: good, overall_preference: 2 },
  AlpacaFarm: { instruction: ask, output_1: good, output_2: bad, preference: 1 },
  WebGPT: { question: ask, answer_0: bad, answer_1: good, score_0: -1, score_1: 1 },
  'an index': { prompt: ask, responses: [bad, good], chosen: 1 },
  'a list of scores': { prompt: ask, responses: [bad, good], scores: [1, 4] },
  UltraFeedback: {
    instruction: ask,
    completions: [
      { response: bad, overall_score: 2 },
      { response: good, overall_score: 9 },
    ],
  },
  Nectar: {
    prompt: ask,
    answers: [
      { answer: bad, rank: 2 },
      { answer: good, rank: 1 },
    ],
  },
};

test('of several answers only the preferred one is read, in every format', async (t) => {
  for (const [shape, record] of Object.entries(preferences))
    for (const files of filesOf([record]))
      for (const options of [{}, { units: {} }]) {
        const { texts, turns, reasons } = await readFiles(t, files, options);
        const expected = { texts: [learned], turns: [[user, answer(good)]], reasons: [] };
        assert.deepEqual({ texts, turns, reasons }, expected, `${shape} in ${Object.keys(files)}`);
      }
});

test('a chosen text without a prompt is read as a text, and "no" may be a chosen answer', async (t) => {
  assert.deepEqual((await readRecords(t, [{ chosen: good, rejected: bad }])).texts, [good]);
  assert.deepEqual((await readRecords(t, [{ prompt: ask, chosen: 'no', rejected: 'yes' }])).turns, [
    [user, answer('no')],
  ]);
});

test('a record that is marked as bad is dropped and counted, in every format', async (t) => {
  const marks: readonly (readonly [name: string, ofBad: unknown, ofGood: unknown])[] = [
    ['label', false, true],
    ['label', 0, 1],
    ['label', -1, 1],
    ['label', '0.0', '0.5'],
    ['Label', 'False', 'True'],
    ['label', 'FALSCH', 'WAHR'],
    ['label', 'rejected', 'chosen'],
    ['kto_tag', false, true],
    ['weight', 0, 2],
    ['isCorrect', 'no', 'yes'],
    ['chosen', 'no', 'yes'],
    ['rejected', true, false],
    ['rejected', 'yes', 'no'],
    ['feedback', { rating: 'thumbsDown' }, { rating: 'thumbsUp' }],
  ];
  const shapes = [
    (content: string) => ({ prompt: ask, completion: content }),
    (content: string) => ({ messages: [user, answer(content)] }),
    (content: string) => ({ input: ask, output: content }),
  ];
  for (const [name, ofBad, ofGood] of marks)
    for (const shape of shapes)
      for (const files of filesOf([
        { ...shape(bad), [name]: ofBad },
        { ...shape(good), [name]: ofGood },
      ])) {
        const { texts, reasons } = await readFiles(t, files);
        const expected = { texts: [learned], reasons: ['only its records that are marked as bad: 1 of 2'] };
        assert.deepEqual({ texts, reasons }, expected, `${name}: ${ofBad} in ${Object.keys(files)}`);
      }
});

test('an answer at the low end of a scale is dropped and counted, in every format', async (t) => {
  for (const [name, ofBad, ofGood] of [
    ['rating', 1, 5],
    ['Stars', 2, 3],
    ['score', 3.5, 8.5],
    ['quality', 4, 9],
  ] as const)
    for (const files of filesOf([
      { prompt: ask, completion: bad, [name]: ofBad },
      { prompt: ask, completion: good, [name]: ofGood },
    ])) {
      const { texts, reasons } = await readFiles(t, files);
      const expected = { texts: [learned], reasons: ['only its answers with a low rating: 1 of 2'] };
      assert.deepEqual({ texts, reasons }, expected, `${name} in ${Object.keys(files)}`);
    }
});

test('a thumb up, few votes and a review with one star are learned', async (t) => {
  const thumbs = [1, -1].map((rating) => ({ prompt: ask, completion: rating > 0 ? good : bad, rating }));
  assert.deepEqual((await readRecords(t, thumbs)).texts, [learned]);
  const votes = [2, 90].map((score) => ({ prompt: ask, completion: `${good} ${score}`, score }));
  assert.equal((await readRecords(t, votes)).texts.length, 2);
  const reviews = [1, 5].map((rating) => ({ text: rating > 1 ? good : bad, rating }));
  assert.equal((await readRecords(t, reviews)).texts.length, 2);
});

test('a bad answer within a conversation is masked, and is not in the text', async (t) => {
  const again = { role: 'user', content: 'Please be polite.' };
  const falseOnes = ['weight', 'train', 'training', 'loss', 'loss_mask', 'train_on_turn', 'label'];
  const marked = [
    ...falseOnes.flatMap((name) => [false, 0, 'false'].map((value) => answer(bad, { [name]: value }))),
    answer(bad, { masked: true }),
    answer(bad, { mask: true }),
    answer(bad, { train_detail: [{ begin_offset: 0, end_offset: 9, train: false }] }),
    { role: 'assistant', content: [{ type: 'text', text: bad, train: false }] },
  ].map((message) => ({ messages: [user, message, again, answer(good, { weight: 1, masked: false })] }));
  const listed = { messages: [user, answer(bad), again, answer(good)], loss_mask: [0, 0, 0, 1] };
  for (const record of [...marked, listed]) {
    const { texts, turns, reasons } = await readRecords(t, [record]);
    assert.deepEqual(
      turns,
      [[user, answer(bad, { isMasked: true }), again, answer(good)]],
      JSON.stringify(record),
    );
    assert.deepEqual(texts, [`user: ${ask}\n\nuser: Please be polite.\n\nassistant: ${good}\n`]);
    assert.deepEqual(reasons, ['only its bad answers in otherwise usable conversations: 1 of 1']);
  }
});

test('a conversation ends with its last good answer, and is dropped without one', async (t) => {
  const unwanted = answer(bad, { weight: 0 });
  const records = [
    { messages: [user, answer(good), user, unwanted] },
    { messages: [user, unwanted] },
    { messages: [user] },
    { prompt: ask, completion: '' },
    { prompt: ask, chosen: null, rejected: bad },
    { prompt: ask, response_a: bad, response_b: bad, winner: 'tie (bothbad)' },
    { prompt: ask, completions: [good, bad], labels: [true, false] },
  ];
  const { turns, reasons } = await readRecords(t, records);
  assert.deepEqual(turns, [[user, answer(good)]]);
  assert.deepEqual(reasons.slice(1), [
    'only its records that are marked as bad: 2 of 7',
    'only its records without an answer: 2 of 7',
    'only its records without a preferred answer: 2 of 7',
  ]);
  assert.deepEqual((await readRecords(t, records.slice(1, 2))).reasons, [
    'nothing to train on: it has only records that are marked as bad (1)',
  ]);
});

test('answers within the prompt of a completion are masked, as in TRL, and stay in the text', async (t) => {
  const { turns, texts } = await readRecords(t, [
    { prompt: [user, answer('Pardon?'), user], completion: [answer(good)] },
  ]);
  assert.deepEqual(turns, [[user, answer('Pardon?', { isMasked: true }), user, answer(good)]]);
  assert.deepEqual(texts, [`user: ${ask}\n\nassistant: Pardon?\n\n${learned}`]);
});

test("of OpenAssistant's trees and messages the best replies are read", async (t) => {
  const spam = { ...reply(bad, 0), deleted: true };
  const prompt = {
    message_id: 'a',
    role: 'prompter',
    text: ask,
    replies: [reply(bad, 1), spam, reply(good, 0)],
  };
  assert.deepEqual((await readRecords(t, [{ message_tree_id: 'a', prompt }])).texts, [learned]);
  const flat = [reply(bad, 1), spam, { ...reply(bad, 0), review_result: false }, reply(good, 0)];
  assert.deepEqual((await readRecords(t, flat)).texts, [good]);
});

test('a field that people name is read without its bad answers', async (t) => {
  const labelled = [bad, good].map((completion) => ({ prompt: ask, completion, label: completion === good }));
  const compared = [
    { prompt: ask, response_0: bad, response_1: good, better_response_id: 1 },
    { prompt: ask, response_0: good, response_1: bad, better_response_id: 0 },
  ];
  for (const [records, field] of [
    [labelled, 'completion'],
    [compared, 'response_0'],
  ] as const)
    for (const files of filesOf(records))
      assert.deepEqual((await readFiles(t, files, { field })).texts, [good]);
  const { reasons } = await readRecords(t, [preferences.TRL], { field: 'rejected' });
  assert.match(reasons.join(), /^the field "rejected" contains rejected answers/);
});

test('a file whose shape is not understood is left out with the reason', async (t) => {
  const unknown: readonly (readonly [record: unknown, reason: RegExp])[] = [
    [
      { prompt: ask, response_a: good, response_b: bad },
      /record 1 has several answers, and no recognized field/,
    ],
    [{ prompt: ask, response_a: good, response_b: bad, label: 1 }, /several answers/],
    [{ prompt: ask, response_1: bad, response_2: good, label: 1 }, /several answers/],
    [{ prompt: ask, responses: [good, bad], chosen: '2' }, /several answers/],
    [{ messages: [user, answer(bad, { mask: 1 })] }, /"mask" of 0 or 1/],
    [{ messages: `[{'role': 'assistant', 'content': '${bad}', 'weight': 0}]` }, /Python literals/],
    [
      { Frage: 'Wie heisst das Boot von uns allen?', Antwort: 'Marzipan', Richtig: 'nein' },
      /"Frage" contains questions/,
    ],
    [{ segments: [{ label: false, text: bad }] }, /labelled "segments"/],
    [
      { frage: ask, gut: good, schlecht: bad },
      /^several text fields: schlecht, gut, frage\. Hint: Choose one/,
    ],
  ];
  for (const [record, reason] of unknown) {
    const { texts, reasons } = await readRecords(t, [record]);
    assert.deepEqual(texts, []);
    assert.match(reasons.join(), reason);
  }
  const own = await readRecords(t, [unknown[0]?.[0], preferences.TRL], { units: {} });
  assert.deepEqual(
    [own.texts, own.reasons],
    [[learned], ['only its records in an unsupported format: 1 of 2']],
  );
});

test('the label of an ordinary text is its class, and marks nothing', async (t) => {
  for (const name of ['text', 'review', 'prompt'])
    for (const files of filesOf([
      {
        title: 'Flour',
        [name]: bad,
        label: 0,
        score: -1,
        spam: true,
        loss: 0,
        mask: 'yes',
        target: name === 'prompt' ? '' : 'all',
      },
    ]))
      assert.deepEqual((await readFiles(t, files)).texts, [bad]);
  const classified = { instruction: ask, output: 'negative', label: 'negative' };
  assert.deepEqual((await readRecords(t, [classified])).turns, [[user, answer('negative')]]);
});
