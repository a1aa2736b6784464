import assert from 'node:assert/strict';
import { test } from 'node:test';
import { fc } from '../../../../../test/properties.ts';
import { refusalOf } from '../../../src/endpoint/refusal.ts';
import { readChatRequest } from '../../../src/endpoint/requests/chat-request.ts';
import { readCompletionRequest } from '../../../src/endpoint/requests/completion-request.ts';
import { chatTokenizer } from '../scripted-model.ts';

/** Fields that exist, with values that are right or anything. */
const fields = fc.record(
  Object.fromEntries(
    Object.entries({
      messages: [
        [{ role: 'user', content: 'a' }],
        [{ role: 'user', content: [{ type: 'text', text: 'a' }] }],
      ],
      prompt: ['a', ['a', 'b'], [1, 2], [[1], [2]], [1, 'a'], []],
      temperature: [1],
      top_p: [0, 1],
      max_tokens: [1],
      max_completion_tokens: [1],
      n: [1, 128],
      stop: ['a', ['a', 'b']],
      stream_options: [{ include_usage: true }],
      tools: [[], [{ function: { name: 'a' } }]],
      tool_choice: ['auto', 'required'],
      logprobs: [true, 1],
      top_logprobs: [1],
      echo: [true],
    }).map(([name, right]) => [name, fc.oneof(fc.constantFrom(...right), fc.constant(null), fc.jsonValue())]),
  ),
  { requiredKeys: [] },
);

test('any request is read, or refused with a reason that its client can mend', async () => {
  for (const read of [readChatRequest, readCompletionRequest])
    await fc.assert(
      fc.property(fc.oneof(fields, fc.jsonValue()), (request) => {
        try {
          const { prompts, echoes, temperature, topP } = read(request, chatTokenizer, 512);
          assert.ok(prompts.length >= 1 && prompts.length <= 128 && prompts.length === echoes.length);
          assert.ok(temperature >= 0 && temperature <= 2 && topP > 0 && topP <= 1);
          assert.ok(prompts.every(({ tokens }) => tokens.every((token) => token < chatTokenizer.vocabulary)));
        } catch (error) {
          if (error instanceof assert.AssertionError) throw error;
          const { facts, message } = refusalOf(error);
          assert.equal(facts.status, 400, String(error));
          assert.match(message, /expected|must be|can have at most|Omit it/);
        }
      }),
      { numRuns: 2_000 },
    );
});
