import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { temporaryFolder } from '../../../../test/temporary-folder.ts';
import { readTexts } from '../../src/read-texts.ts';
import { MemoryTaker } from '../memory-taker.ts';
import { jsonLinesOf, readFiles } from '../setting.ts';

const parameters = { type: 'object', properties: { thing: { type: 'string' } } };
const schema = { name: 'find', parameters };
const tools = [{ type: 'function', function: schema }];
const call = { name: 'find', arguments: { thing: 'flour' } };
const user = { role: 'user', content: 'Where?' };
const final = { role: 'assistant', content: 'In the loft.' };

const turnsWith = (id?: string, argumentsJson?: string) => [
  { ...user, tools },
  {
    role: 'assistant',
    content: '',
    toolCalls: [{ ...(id && { id }), ...call, ...(argumentsJson && { argumentsJson }) }],
  },
  { role: 'tool', content: 'loft', ...(id && { toolCallId: id }) },
  final,
];

test('tools, calls and results become the same turns, whoever wrote them', async (t) => {
  const quoted = { name: 'find', arguments: JSON.stringify(call.arguments) };
  const openAi = [
    { role: 'assistant', content: null, tool_calls: [{ id: 'c0', type: 'function', function: quoted }] },
    { role: 'tool', tool_call_id: 'c0', content: 'loft' },
    final,
  ];
  const withIds = [
    { tools, messages: [user, ...openAi] },
    { tools, prompt: [user], completion: openAi },
    {
      tools: [{ name: 'find', input_schema: parameters }],
      messages: [
        user,
        { role: 'assistant', content: [{ type: 'tool_use', id: 'c0', name: 'find', input: call.arguments }] },
        {
          role: 'user',
          content: [{ type: 'tool_result', tool_use_id: 'c0', content: [{ type: 'text', text: 'loft' }] }],
        },
        final,
      ],
    },
  ];
  const withoutIds = [
    {
      functions: [schema],
      messages: [
        user,
        { role: 'assistant', function_call: quoted },
        { role: 'function', content: 'loft' },
        final,
      ],
    },
    {
      tools: JSON.stringify(tools),
      conversations: [
        { from: 'human', value: 'Where?' },
        { from: 'function_call', value: JSON.stringify(call) },
        { from: 'observation', value: 'loft' },
        { from: 'gpt', value: 'In the loft.' },
      ],
    },
    {
      tools,
      messages: [
        user,
        { role: 'tool_call', content: JSON.stringify(call) },
        { role: 'tool_response', content: 'loft' },
        final,
      ],
    },
  ];
  const { turns, texts } = await readFiles(t, { 'a.jsonl': jsonLinesOf([...withIds, ...withoutIds]) });
  assert.deepEqual(turns, [
    ...[quoted.arguments, quoted.arguments, undefined].map((json) => turnsWith('c0', json)),
    ...[quoted.arguments, undefined, undefined].map((json) => turnsWith(undefined, json)),
  ]);
  const text = `tools: ${JSON.stringify(tools)}\n\nuser: Where?\n\nassistant: ${JSON.stringify(call)}\n\ntool: loft\n\nassistant: In the loft.\n`;
  assert.deepEqual(new Set(texts), new Set([text]));
});

test('calls in messages of their own join the answer before them', async (t) => {
  const calls = [call, call].map((each) => ({ role: 'tool_call', content: JSON.stringify(each) }));
  const { turns } = await readFiles(t, { 'a.jsonl': jsonLinesOf([{ messages: [user, final, ...calls] }]) });
  assert.deepEqual(turns, [[user, { ...final, toolCalls: [call, call] }]]);
});

test('reasoning is read under each of its names, and is in the text', async (t) => {
  const reasoning = 'It must be dry.';
  const parts = [
    { type: 'thinking', thinking: reasoning },
    { type: 'text', text: final.content },
  ];
  const records = [
    ...['reasoning_content', 'reasoning', 'thinking'].map((name) => ({
      messages: [user, { ...final, [name]: reasoning }],
    })),
    { messages: [user, { role: 'assistant', content: parts }] },
    { question: user.content, reasoning, answer: final.content },
  ];
  const { turns, texts } = await readFiles(t, { 'a.jsonl': jsonLinesOf(records) });
  assert.deepEqual(
    turns,
    records.map(() => [user, { ...final, reasoning }]),
  );
  assert.equal(texts[0], 'user: Where?\n\nassistant: <think>It must be dry.</think>\nIn the loft.\n');
});

test('messages reach the template as they are, while their text is trimmed', async (t) => {
  const messages = [
    { role: 'system', content: '' },
    { role: 'user', content: ' Where?\n', name: 'ada' },
    { role: 'assistant', content: '    loft()\n' },
  ];
  for (const records of [[{ messages }], [messages, messages]]) {
    const { turns, texts } = await readFiles(t, { 'a.jsonl': jsonLinesOf(records) });
    assert.deepEqual([turns[0], texts[0]], [messages, 'user: Where?\n\nassistant: loft()\n']);
  }
});

test('the identity of a conversation is the text by which the privacy budgets of 0.5 know it', async (t) => {
  const calling = { role: 'assistant', tool_calls: [{ function: { name: 'find', arguments: '{"a":1}' } }] };
  const records = [
    { tools, messages: [user, calling] },
    {
      conversations: [
        { from: 'human', value: 'Where?' },
        { from: 'function_call', value: '{"name":"find"}' },
      ],
    },
    { messages: [user, { ...final, reasoning: 'It must be dry.' }, user, { ...final, weight: 0 }] },
    { messages: [user, final] },
  ];
  const path = join(temporaryFolder(t), 'a.jsonl');
  writeFileSync(path, jsonLinesOf(records));
  const taker = new MemoryTaker();
  await readTexts([path], taker, { units: {} });
  assert.deepEqual(
    taker.pieces.map(({ identity }) => identity?.replace(/\s/g, '')),
    [
      'user:Where?assistant:{"name":"find","arguments":"{\\"a\\":1}"}',
      'user:Where?function_call:{"name":"find"}',
      'user:Where?assistant:Intheloft.'.repeat(2),
      undefined,
    ],
  );
});

test('a dialogue without an assistant is learned as a text', async (t) => {
  const dialogue = [
    { speaker: 'Ada', text: 'Where?' },
    { speaker: 'Ben', text: 'In the loft.' },
  ];
  const { turns, texts } = await readFiles(t, { 'a.jsonl': jsonLinesOf([{ dialogue }]) });
  assert.deepEqual([turns, texts], [[undefined], ['Ada: Where?\n\nBen: In the loft.\n']]);
});
