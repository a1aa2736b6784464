import { invalidValue } from '@murmuration/system/web';
import type { Tokenizer } from '@murmuration/tokenizer';
import { type Prompt, promptOfText } from '@murmuration/training';
import * as z from 'zod';
import { choicesMax, completionTokensDefault, topLogprobsMax } from '../defaults.ts';
import { choicesOf, type Order } from './order.ts';
import { readFields } from './read-fields.ts';
import { samplingFields, samplingOf, wholeNumber, yesOrNo } from './sampling.ts';

const expected = {
  error: 'expected a non-empty string, list of strings, list of tokens, or list of token lists',
};
const tokens = z.array(z.int(expected).min(0, expected)).min(1, expected);

const alternatives = { error: `expected an integer from 0 to ${topLogprobsMax}` };

const schema = z.object({
  ...samplingFields,
  prompt: z
    .union(
      [z.string(), tokens, z.array(z.string()).min(1, expected), z.array(tokens).min(1, expected)],
      expected,
    )
    .nullish(),
  max_tokens: wholeNumber(0, Number.MAX_SAFE_INTEGER).nullish(),
  echo: yesOrNo.nullish(),
  logprobs: z.union([wholeNumber(0, topLogprobsMax), z.literal(false)], alternatives).nullish(),
});

type Text = string | readonly number[];

/** Tokens are taken as they are, without what stands before a text. */
function promptOf(tokenizer: Tokenizer, text: Text): Prompt {
  if (typeof text === 'string') return promptOfText(tokenizer, text);
  const { vocabulary, end } = tokenizer;
  const stranger = text.find((token) => token >= vocabulary);
  if (stranger === undefined) return { tokens: text, ends: end === undefined ? [] : [end] };
  throw invalidValue('prompt', `token ids must be below the vocabulary size ${vocabulary}, got ${stranger}`);
}

const isOne = (prompt: Text | readonly Text[]): prompt is Text =>
  typeof prompt === 'string' || typeof prompt[0] === 'number';

/** Throws `Refusal`, and what `promptOfText` throws. */
export function readCompletionRequest(request: unknown, tokenizer: Tokenizer): Order {
  const fields = readFields(schema, request);
  const prompt = fields.prompt ?? '';
  const texts = isOne(prompt) ? [prompt] : prompt;
  const count = fields.n ?? 1;
  if (texts.length * count > choicesMax)
    throw invalidValue(
      'prompt',
      `a request can have at most ${choicesMax} completions, got ${texts.length} prompts with n = ${count}`,
    );
  const sources = texts.map((text) => ({
    prompt: promptOf(tokenizer, text),
    echo: !fields.echo ? '' : typeof text === 'string' ? text : tokenizer.decode(text),
  }));
  const [first = ''] = texts;
  return {
    ...samplingOf(fields),
    text: typeof first === 'string' ? first : tokenizer.decode(first),
    ...choicesOf(sources, count),
    tokensMax: fields.max_tokens ?? completionTokensDefault,
    logprobs:
      typeof fields.logprobs === 'number'
        ? { top: fields.logprobs, ofPrompt: fields.echo ?? false }
        : undefined,
    tools: undefined,
  };
}
