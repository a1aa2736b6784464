/** The messages of a chat request, as turns. */

import type { ToolCall, Turn } from '@murmuration/tokenizer';
import * as z from 'zod';
import { checkNesting } from './nesting.ts';

const roles = { error: 'expected "system", "developer", "user", "assistant" or "tool"' };
const contents = {
  error:
    'expected a string, or a list of parts such as {"type": "text", "text": "…"}; images and audio are not supported',
};
const calls = {
  error: 'expected a list of calls such as {"id": "…", "function": {"name": "…", "arguments": "{}"}}',
};

const part = z.object({ type: z.literal('text', contents), text: z.string(contents) }, contents);
/** Ollama's clients send the arguments as an object. */
const called = z.object(
  { name: z.string(calls), arguments: z.union([z.string(), z.looseObject({})], calls) },
  calls,
);
const call = z.object({ id: z.string(calls).nullish(), function: called }, calls);
const label = z.string().optional().catch(undefined);

export const message = z
  .object(
    {
      role: z.enum(['system', 'developer', 'user', 'assistant', 'tool'], roles),
      content: z.union([z.string(), z.array(part).min(1, contents)], contents).nullish(),
      tool_calls: z.array(call, calls).nullish(),
      tool_call_id: label,
      name: label,
      reasoning_content: label,
    },
    { error: 'expected an object with "role" and "content"' },
  )
  .refine(({ content, tool_calls }) => (content ?? tool_calls?.[0]) !== undefined, {
    ...contents,
    path: ['content'],
  });

/** Models do write arguments that are not JSON, and clients send them back. */
function parsed(text: string): unknown {
  try {
    return JSON.parse(text.trim() || '{}');
  } catch {
    return text;
  }
}

function toolCallOf({ id, function: { name, arguments: given } }: z.infer<typeof call>): ToolCall {
  const isJson = typeof given === 'string';
  const values = isJson ? parsed(given) : given;
  checkNesting(values, 'The "arguments" field of a tool call');
  return { ...(id && { id }), name, arguments: values, ...(isJson && { argumentsJson: given }) };
}

/** Templates know the developer by the older name. Throws `Refusal`. */
export const turnOf = ({
  role,
  content,
  tool_calls,
  tool_call_id,
  name,
  reasoning_content,
}: z.infer<typeof message>): Turn => ({
  role: role === 'developer' ? 'system' : role,
  content: typeof content === 'string' ? content : (content ?? []).map(({ text }) => text).join('\n'),
  ...(role === 'assistant' && reasoning_content && { reasoning: reasoning_content }),
  ...(role === 'assistant' && tool_calls?.[0] && { toolCalls: tool_calls.map(toolCallOf) }),
  ...(role === 'tool' && tool_call_id && { toolCallId: tool_call_id }),
  ...(role === 'tool' && name && { name }),
});
