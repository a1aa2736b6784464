import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import type OpenAI from 'openai';
import { endToken, plainTemplate, type ServedLogits, serveLogits } from './serve-logits.ts';

const toolTemplate =
  '{% if tools %}{{ tools | tojson }}{% endif %}{% for m in messages %}{{ m.role }}{{ m.tool_call_id }}:{{ m.content }}' +
  '{% for c in m.tool_calls or [] %}<tool_call>{{ c.function | tojson }}</tool_call>{% endfor %}{{ eos_token }}{% endfor %}' +
  '{% if add_generation_prompt %}assistant:{% endif %}';

const saying = (t: TestContext, text: string, template = toolTemplate): Promise<ServedLogits> =>
  serveLogits(t, (step) => ({ [Buffer.from(text)[step] ?? endToken]: 0 }), template);

const tools: OpenAI.ChatCompletionTool[] = [
  { type: 'function', function: { description: 'Finds.', name: 'find' } },
];
const question = { role: 'user', content: 'Where?' } as const;
const request = { model: 'm', messages: [question], tools };
const history: OpenAI.ChatCompletionMessageParam[] = [
  question,
  {
    role: 'assistant',
    content: null,
    tool_calls: [{ id: 'c1', type: 'function', function: { name: 'find', arguments: '{"what":"tea"}' } }],
  },
  { role: 'tool', tool_call_id: 'c1', content: 'shed' },
];
const callOf = (name: string, json: string): string =>
  `<tool_call>\n{"name": "${name}", "arguments": ${json}}\n</tool_call>`;

test('tools, calls and results reach the chat template', async (t) => {
  const { client, prompts } = await saying(t, 'In the shed.');
  const { choices } = await client.chat.completions.create({ ...request, messages: history });
  assert.deepEqual(choices[0]?.message, { role: 'assistant', content: 'In the shed.', refusal: null });
  assert.deepEqual(prompts, [
    '[{"type": "function", "function": {"description": "Finds.", "name": "find"}}]user:Where?[end]' +
      'assistant:<tool_call>{"name": "find", "arguments": {"what": "tea"}}</tool_call>[end]' +
      'toolc1:shed[end]assistant:',
  ]);
});

test('a model whose template has no tools answers', async (t) => {
  const { client, prompts } = await saying(t, 'Here.', plainTemplate);
  for (const messages of [[question], history]) {
    const { choices } = await client.chat.completions.stream({ ...request, messages }).finalChatCompletion();
    assert.deepEqual([choices[0]?.message.content, choices[0]?.finish_reason], ['Here.', 'stop']);
  }
  assert.equal(prompts[0], 'user:Where?[end]assistant:');
});

test('tools are left out where they exceed the context, or tool_choice is "none"', async (t) => {
  const text = callOf('find', '{}');
  const { client, prompts } = await saying(t, text);
  for (const more of [{ tools: Array(20).fill(tools[0]) }, { tool_choice: 'none' as const }]) {
    const { choices } = await client.chat.completions.create({ ...request, ...more });
    assert.equal(choices[0]?.message.content, text);
    assert.equal(prompts.at(-1), 'user:Where?[end]assistant:');
  }
});

test('a tool_choice that demands a call is refused', async (t) => {
  const { client } = await saying(t, '');
  for (const tool_choice of ['required', { type: 'function', function: { name: 'find' } }] as const)
    await assert.rejects(client.chat.completions.create({ ...request, tool_choice }), {
      status: 400,
      code: 'unsupported_parameter',
      param: 'tool_choice',
    });
});

test('calls are returned as tool_calls, whole or streamed, with their arguments as written', async (t) => {
  const written = ['{"id": 12345678901234567891}', '{"in": {"what": "thé}"}}'];
  const { client } = await saying(t, `1 < 2.${written.map((json) => callOf('find', json)).join('\n')}`);
  for (const [{ choices }, count] of [
    [await client.chat.completions.create(request), 2],
    [await client.chat.completions.stream(request).finalChatCompletion(), 2],
    [await client.chat.completions.create({ ...request, parallel_tool_calls: false }), 1],
  ] as const) {
    const calls = choices[0]?.message.tool_calls ?? [];
    assert.deepEqual([choices[0]?.message.content, choices[0]?.finish_reason], ['1 < 2.', 'tool_calls']);
    assert.deepEqual(
      calls.map((call) => call.type === 'function' && [call.function.name, call.function.arguments]),
      written.slice(0, count).map((json) => ['find', json]),
    );
    assert.equal(new Set(calls.map(({ id }) => id)).size, count);
  }
});

for (const [problem, text] of Object.entries({
  'a tool that was not offered': callOf('find', '{}') + callOf('erase', '{}'),
  'arguments that are not JSON': callOf('find', '{what}'),
  'a call without an end': 'So <tool_call>{"name": "find"',
  'text after a call': `${callOf('find', '{}')} is how to call it.`,
  'half a tag': 'So <tool_',
}))
  test(`${problem} stays text`, async (t) => {
    const { client } = await saying(t, text);
    for (const { choices } of [
      await client.chat.completions.create(request),
      await client.chat.completions.stream(request).finalChatCompletion(),
    ])
      assert.deepEqual(
        [choices[0]?.message.content, choices[0]?.message.tool_calls, choices[0]?.finish_reason],
        [text, undefined, 'stop'],
      );
  });

test('deeply nested JSON is a bad request, wherever it is', async (t) => {
  const { url } = await saying(t, '');
  const deep = '['.repeat(20_000) + ']'.repeat(20_000);
  const user = JSON.stringify(question);
  for (const [path, body] of [
    ['completions', deep],
    ['completions', `{"prompt": ${deep}}`],
    ['completions', `{"logit_bias": ${deep}}`],
    [
      'chat/completions',
      `{"messages": [${user}], "tools": [{"function": {"name": "a", "parameters": ${deep}}}]}`,
    ],
    ['chat/completions', JSON.stringify({ messages: history }).replace('\\"tea\\"', deep)],
  ] as const) {
    const response = await fetch(`${url}/${path}`, { method: 'POST', body });
    assert.equal(response.status, 400);
    assert.match(await response.text(), /is nested too deeply: JSON can have at most 128 levels/);
  }
});
