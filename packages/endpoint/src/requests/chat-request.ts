import type { Tokenizer, Turn } from '@murmuration/data';
import { promptOfTurns } from '@murmuration/writer';
import { z } from 'zod';
import { choicesOf, type Order } from './order.ts';
import { readFields } from './read-fields.ts';
import { samplingFields, samplingOf } from './sampling.ts';

const roles = { error: 'expected "system", "developer", "user" or "assistant"; tools are not supported' };
const contents = {
  error:
    'expected a string, or a list of parts such as {"type": "text", "text": "…"}; images, audio and tool ' +
    'calls are not supported',
};

const part = z.object({ type: z.literal('text', contents), text: z.string(contents) }, contents);
const message = z.object(
  {
    role: z.enum(['system', 'developer', 'user', 'assistant'], roles),
    content: z.union([z.string(), z.array(part).min(1, contents)], contents),
  },
  { error: 'expected an object with "role" and "content"' },
);

const schema = z.object({
  ...samplingFields,
  max_completion_tokens: samplingFields.max_tokens,
  messages: z
    .array(message, { error: 'expected a list of messages' })
    .min(1, { error: 'expected at least one message' }),
});

/** Templates know the developer by the older name. */
const turnOf = ({ role, content }: z.infer<typeof message>): Turn => ({
  role: role === 'developer' ? 'system' : role,
  content: typeof content === 'string' ? content : content.map(({ text }) => text).join('\n'),
});

/** Throws `Refusal`, and what `promptOfTurns` throws. */
export function readChatRequest(request: unknown, tokenizer: Tokenizer): Order {
  const fields = readFields(schema, request);
  const prompt = promptOfTurns(tokenizer, fields.messages.map(turnOf));
  return {
    ...samplingOf(fields),
    ...choicesOf([{ prompt, echo: '' }], fields.n ?? 1),
    tokensMax: fields.max_completion_tokens ?? fields.max_tokens ?? undefined,
  };
}
