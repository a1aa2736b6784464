import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { withThinking } from '@murmuration/tokenizer';
import { endToken, plainTemplate, type ServedLogits, serveLogits } from './serve-logits.ts';

const saying = (t: TestContext, text: string, template = plainTemplate): Promise<ServedLogits> =>
  serveLogits(t, (step) => ({ [Buffer.from(text)[step] ?? endToken]: 0 }), template);
const request = { model: 'm', messages: [{ role: 'user', content: 'Why?' } as const], max_tokens: 40 };

const cases = [
  ['a block', '', '<think>\n1 </ 2\n\nSo.\n</think>\n\nYes. ', '1 </ 2\n\nSo.', 'Yes. '],
  ['an empty block', '', '<think>\n\n</think>\n\nYes.', '', 'Yes.'],
  ['a block that the prompt opens', '<think>\n', 'So.</think>Yes.', 'So.', 'Yes.'],
  ['a block that is cut off', '<think>', 'o'.repeat(50), 'o'.repeat(40), ''],
  ['an answer inside the block', '<think>', 'Yes.', 'Yes.', 'Yes.'],
  ['tags inside the answer', '', ' <b><think>a</think>', '', ' <b><think>a</think>'],
  ['half a tag', '', '<thi', '', '<thi'],
] as const;

for (const [name, opening, text, reasoning, content] of cases)
  test(`a chat completion separates reasoning, whole and streamed: ${name}`, async (t) => {
    const { client, answered } = await saying(
      t,
      text,
      withThinking({ chat: `{# enable_thinking #}${plainTemplate}` }, true).chat.replace(
        'assistant:',
        `assistant:${opening}`,
      ),
    );
    const { message } = (await client.chat.completions.create(request)).choices[0];
    assert.deepEqual([message.reasoning_content, message.content], [reasoning || undefined, content]);
    const chunks = await Array.fromAsync(await client.chat.completions.create({ ...request, stream: true }));
    const joined = (field: string): string => chunks.map(({ choices }) => choices[0].delta[field]).join('');
    assert.deepEqual([joined('reasoning_content'), joined('content')], [reasoning, content]);
    assert.equal(answered[0]?.bytes, reasoning.length + content.length);
  });

test('a run without a setting for thinking answers as released versions do', async (t) => {
  const { client } = await saying(t, '<think>So.</think>Yes.');
  const { message } = (await client.chat.completions.create(request)).choices[0];
  assert.deepEqual([message.reasoning_content, message.content], [undefined, '<think>So.</think>Yes.']);
});

test('a text completion keeps its think block', async (t) => {
  const { client } = await saying(t, '<think></think>');
  const { choices } = await client.completions.create({ model: 'm', prompt: 'a' });
  assert.equal(choices[0]?.text, '<think></think>');
});

test('reasoning in a request reaches the chat template', async (t) => {
  const { client, prompts } = await saying(t, 'a', plainTemplate.replace('m.content', 'm.reasoning_content'));
  const answer = { role: 'assistant', content: 'Yes.', reasoning_content: 'So.' } as const;
  await client.chat.completions.create({ ...request, messages: [answer, ...request.messages] });
  assert.match(prompts[0] ?? '', /^assistant:So\./);
});
