import type { ScoredToken, Writer, Written } from '@murmuration/training';
import { choicesTogether } from '../defaults.ts';
import type { Order } from '../requests/order.ts';

interface WriteInit {
  readonly writer: Writer;
  readonly signal: AbortSignal;
  onText(text: string, choice: number): void;
  readonly onReasoning: ((text: string, choice: number) => void) | undefined;
  onToken(token: ScoredToken, choice: number): void;
}

/** Writes all choices of an order, a few in each call. A writer that batches gets all calls before this returns. */
export async function writeChoices(
  { prompts, seed, tokensMax, temperature, topP, frequencyPenalty, presencePenalty, logprobs, stop }: Order,
  { writer, signal, onText, onReasoning, onToken }: WriteInit,
): Promise<readonly Written[]> {
  const failed = new AbortController();
  const write = (first: number): Promise<readonly Written[]> =>
    writer.write(prompts.slice(first, first + choicesTogether), {
      tokensMax,
      temperature,
      topP,
      frequencyPenalty,
      presencePenalty,
      logprobs: logprobs && { ...logprobs, onToken: (token, prompt) => onToken(token, first + prompt) },
      stop,
      seed: `${seed}/${first}`,
      signal: AbortSignal.any([signal, failed.signal]),
      onText: (text, prompt) => onText(text, first + prompt),
      onReasoning: onReasoning && ((text, prompt) => onReasoning(text, first + prompt)),
    });
  const firsts = [...prompts.keys()].filter((index) => index % choicesTogether === 0);
  try {
    return (await (writer.batches ? Promise.all(firsts.map(write)) : Array.fromAsync(firsts, write))).flat();
  } catch (error) {
    failed.abort(error);
    throw error;
  }
}
