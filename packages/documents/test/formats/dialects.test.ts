import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import Papa from 'papaparse';
import { temporaryFolder } from '../../../../test/temporary-folder.ts';
import { readTexts } from '../../src/read-texts.ts';
import { MemoryTaker } from '../memory-taker.ts';
import { jsonLinesOf, readFiles } from '../setting.ts';

const cellOf = (value: unknown): unknown => (typeof value === 'object' ? JSON.stringify(value) : value);

/** The text of a record, which is the same in JSON, JSON Lines and CSV. */
async function textOf(t: TestContext, record: object, options = {}): Promise<string> {
  const files = {
    'a.json': JSON.stringify([record], null, 1),
    'a.jsonl': jsonLinesOf([record]),
    'a.csv': Papa.unparse([Object.keys(record), Object.values(record).map(cellOf)]),
  };
  const texts = new Set<string>();
  for (const [name, content] of Object.entries(files))
    texts.add((await readFiles(t, { [name]: content }, options)).texts.join());
  assert.equal(texts.size, 1, JSON.stringify([...texts]));
  return [...texts].join();
}

const ofClaude = (uuid: string, parent: string, sender: string, ...content: object[]) => ({
  uuid,
  parent_message_uuid: parent,
  sender,
  text: 'This block is not supported on your current device yet.',
  content,
  created_at: '2026-03-01T10:00:00Z',
  attachments: [{ extracted_content: 'The whole of my contract.' }],
});
const claude = {
  name: 'Planning a meeting at the old mill',
  chat_messages: [
    ofClaude('a', 'root', 'human', { type: 'text', text: 'Where?' }),
    ofClaude('b', 'a', 'assistant', { type: 'text', text: 'A replaced answer.' }),
    ofClaude(
      'c',
      'a',
      'assistant',
      { type: 'thinking', thinking: 'The user is ill.' },
      { type: 'text', text: 'Let me look.' },
      { type: 'tool_use', name: 'search', input: {} },
      { type: 'text', text: 'At the mill.' },
    ),
  ],
};

test("Claude's export gives the conversation that its app shows, and a set keeps its titles", async (t) => {
  for (const options of [{}, { units: {} }])
    assert.equal(
      await textOf(t, claude, options),
      'user: Where?\n\nassistant: Let me look.\n\nAt the mill.\n',
    );
  const older = ['human', 'assistant'].map((sender) => ({ sender, text: `By the ${sender}.` }));
  assert.equal(
    await textOf(t, { ...claude, chat_messages: older }),
    'user: By the human.\n\nassistant: By the assistant.\n',
  );
  const files = { 'a.json': JSON.stringify([claude]) };
  const { texts, report } = await readFiles(t, {
    'a.json': JSON.stringify([{ ...claude, chat_messages: [] }, claude]),
  });
  assert.deepEqual([texts.length, report.warnings], [1, undefined]);
  assert.deepEqual((await readFiles(t, files, { field: 'name' })).texts, [claude.name]);
});

test("the tool calls of xLAM and Gemini are read as OpenAI's", async (t) => {
  const properties = { place: { type: 'string' } };
  const tool = { name: 'weather', parameters: { type: 'object', properties } };
  const [name, args] = ['weather', { place: 'mill' }];
  const tools = [{ type: 'function', function: tool }];
  const called = [
    { role: 'user', content: 'Rain?' },
    { role: 'assistant', tool_calls: [{ function: { name, arguments: args } }] },
  ];
  const xlam = {
    query: 'Rain?',
    answers: JSON.stringify([{ name, arguments: args }]),
    tools: JSON.stringify([{ name, parameters: properties }]),
  };
  assert.equal(await textOf(t, xlam), await textOf(t, { tools, messages: called }));
  const gemini = {
    systemInstruction: { parts: [{ text: 'Be brief.' }] },
    tools: [{ functionDeclarations: [tool] }],
    contents: [
      { role: 'user', parts: [{ text: 'Rain?' }] },
      { role: 'model', parts: [{ functionCall: { name, args } }] },
      { role: 'user', parts: [{ functionResponse: { name, response: { rain: 0 } } }] },
      { role: 'model', parts: [{ text: 'No.' }] },
    ],
  };
  const messages = [
    ...called,
    { role: 'tool', content: '{"rain":0}' },
    { role: 'assistant', content: 'No.' },
  ];
  const expected = await textOf(t, { system: 'Be brief.', tools, messages });
  assert.match(expected, /^tools: .*Be brief.*"place":"mill".*"rain":0/s);
  assert.equal(await textOf(t, gemini), expected);
});

const problem = 'Twice 6?';

test('a worked solution is learned, and ends with its result', async (t) => {
  for (const [fields, answer] of [
    [{ solution: 'Add 6 and 6 to get $12$.', answer: 12 }, 'Add 6 and 6 to get $12$.'],
    [{ Solution: 'A tenth of 120.', Answer: '12' }, 'A tenth of 120.\n\n12'],
    [{ generated_solution: '<think>Add.</think>12', expected_answer: 12 }, '<think>Add.</think>12'],
  ] as const)
    assert.equal(await textOf(t, { problem, ...fields }), `user: ${problem}\n\nassistant: ${answer}\n`);
  assert.equal(await textOf(t, { problem, generated_solution: 'It is 13.', is_correct: false }), '');
});

test('a record that gains its solution keeps its privacy budget', async (t) => {
  const record = { problem, solution: 'Add 6 and 6.', answer: '12' };
  const released = `user: ${problem}\n\nassistant: 12\n`;
  const [path, taker] = [join(temporaryFolder(t), 'a.jsonl'), new MemoryTaker()];
  writeFileSync(path, jsonLinesOf([record]));
  await readTexts([path], taker, { units: {} });
  assert.match(taker.texts.join(), /Add 6/);
  assert.equal(taker.pieces[0]?.identity, released);
});

test("Discord's data package gives its owner's messages without ids", async (t) => {
  const Contents = '<@310000000000000001> see you <:wave:12345>';
  const record = { ID: 1, Timestamp: '2026-04-03 18:00:00', Contents, Attachments: '' };
  assert.equal(await textOf(t, record, { speaker: 'Ada' }), 'see you :wave:');
  assert.equal(await textOf(t, record, { units: {} }), Contents);
});

test("Claude's projects are account data, and other projects are not", async (t) => {
  const project = JSON.stringify([{ name: 'Divorce', description: 'Letters to my lawyer about the house' }]);
  const projects = { 'projects.json': project, [`projects/${crypto.randomUUID()}.json`]: project };
  const { texts, reasons } = await readFiles(t, { ...projects, 'conversations.json': '[{"text":"Hello."}]' });
  assert.deepEqual([texts, reasons], [['Hello.'], Array(2).fill('ignored as account data')]);
  assert.match((await readFiles(t, projects)).texts.join(), /my lawyer/);
});
