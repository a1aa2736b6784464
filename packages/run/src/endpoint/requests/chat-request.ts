import { invalidValue, Refusal } from '@murmuration/system/web';
import type { Tokenizer, Turn } from '@murmuration/tokenizer';
import { promptOfTurns } from '@murmuration/training';
import * as z from 'zod';
import { topLogprobsMax } from '../defaults.ts';
import { message, turnOf } from './messages.ts';
import { choicesOf, type Order } from './order.ts';
import { readFields } from './read-fields.ts';
import { samplingFields, samplingOf, wholeNumber, yesOrNo } from './sampling.ts';

const functions = {
  error:
    'expected a list of tools such as {"type": "function", "function": {"name": "…", "parameters": {…}}}',
};
const toolShape = z.object({ function: z.object({ name: z.string() }) });
/** Not rebuilt by the schema: the order of a tool's keys shows in the prompt. */
const tool = z.custom<z.infer<typeof toolShape>>((value) => toolShape.safeParse(value).success, functions);

const schema = z.object({
  ...samplingFields,
  max_completion_tokens: samplingFields.max_tokens,
  messages: z
    .array(message, { error: 'expected a list of messages' })
    .min(1, { error: 'expected at least one message' }),
  tools: z.array(tool, functions).nullish(),
  tool_choice: z.unknown().optional(),
  parallel_tool_calls: z.boolean().optional().catch(undefined),
  logprobs: yesOrNo.nullish(),
  top_logprobs: wholeNumber(0, topLogprobsMax).nullish(),
});

type Fields = z.infer<typeof schema>;

/** Throws `Refusal` where a call is demanded. */
function toolsOf({ tools, tool_choice }: Fields): NonNullable<Fields['tools']> {
  if (tool_choice === 'none') return [];
  if ((tool_choice ?? 'auto') === 'auto') return tools ?? [];
  throw new Refusal(
    'tool_choice: a tool call cannot be forced, since decoding is not constrained. Omit it, or use "auto" or "none".',
    { status: 400, code: 'unsupported_parameter', param: 'tool_choice' },
  );
}

function logprobsOf({ logprobs, top_logprobs }: Fields): Order['logprobs'] {
  if (logprobs) return { top: top_logprobs ?? 0, ofPrompt: false };
  if (!top_logprobs) return undefined;
  throw invalidValue('top_logprobs', '"logprobs" must be true with it. Set both, or neither.');
}

/**
 * Tools that do not fit into the context are left out: chat programs offer thousands of tokens of them unasked, and an
 * answer without a call is a valid one. Throws `Refusal`, and what `promptOfTurns` throws.
 */
export function readChatRequest(request: unknown, tokenizer: Tokenizer, context: number): Order {
  const fields = readFields(schema, request);
  const turns = fields.messages.map(turnOf);
  const tools = toolsOf(fields);
  const withTools = tools[0] && promptOfTurns(tokenizer, turns.with(0, { ...(turns[0] as Turn), tools }));
  const offers = withTools !== undefined && withTools.tokens.length < context;
  const prompt = offers ? withTools : promptOfTurns(tokenizer, turns);
  const names = tools.map((each) => each.function.name);
  return {
    ...samplingOf(fields),
    text: turns.flatMap(({ role, content }) => (role === 'user' ? [content] : [])).join('\n'),
    ...choicesOf([{ prompt, echo: '' }], fields.n ?? 1),
    tokensMax: fields.max_completion_tokens ?? fields.max_tokens ?? undefined,
    separatesReasoning: tokenizer.separatesReasoning,
    logprobs: logprobsOf(fields),
    tools: offers ? { names, isParallel: fields.parallel_tool_calls ?? true } : undefined,
  };
}
