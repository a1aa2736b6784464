import type { ScoredToken, Writer, Written } from '@murmuration/writer';
import { choicesTogether } from '../defaults.ts';
import type { Order } from '../requests/order.ts';

interface WriteInit {
  readonly writer: Writer;
  readonly signal: AbortSignal;
  onText(text: string, choice: number): void;
  readonly onReasoning: ((text: string, choice: number) => void) | undefined;
  onToken(token: ScoredToken, choice: number): void;
}

/** Writes all choices of an order, a few at once. */
export async function writeChoices(
  { prompts, seed, tokensMax, temperature, topP, frequencyPenalty, presencePenalty, logprobs, stop }: Order,
  { writer, signal, onText, onReasoning, onToken }: WriteInit,
): Promise<readonly Written[]> {
  const written: Written[] = [];
  while (written.length < prompts.length) {
    const first = written.length;
    const together = await writer.write(prompts.slice(first, first + choicesTogether), {
      tokensMax,
      temperature,
      topP,
      frequencyPenalty,
      presencePenalty,
      logprobs: logprobs && { ...logprobs, onToken: (token, prompt) => onToken(token, first + prompt) },
      stop,
      seed: `${seed}/${first}`,
      signal,
      onText: (text, prompt) => onText(text, first + prompt),
      onReasoning: onReasoning && ((text, prompt) => onReasoning(text, first + prompt)),
    });
    written.push(...together);
  }
  return written;
}
