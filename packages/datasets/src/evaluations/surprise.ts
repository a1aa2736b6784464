/** How unlikely a model finds tokens. */
import type { MeasuredModel } from './measured-model.ts';

/** −ln of what softmax gives one of some logits. */
export function surprise(logits: Float32Array, target: number): number {
  const highest = logits.reduce((high, logit) => Math.max(high, logit), Number.NEGATIVE_INFINITY);
  const sum = logits.reduce((total, logit) => total + Math.exp(logit - highest), 0);
  return highest + Math.log(sum) - (logits[target] ?? Number.NEGATIVE_INFINITY);
}

/**
 * Nats of the tokens from `from` on, pass by pass. A pass after the first one predicts `fresh` more of them, and looks
 * back as far as the model can.
 */
export async function* surprises(
  { logits, context }: Pick<MeasuredModel, 'logits' | 'context'>,
  tokens: readonly number[],
  { from, fresh }: { readonly from: number; readonly fresh: number },
): AsyncGenerator<number, void, void> {
  for (let at = from; at < tokens.length;) {
    const end = Math.min(tokens.length, Math.max(at + fresh, context + 1));
    const start = Math.max(0, end - 1 - context);
    const read = BigInt64Array.from(tokens.slice(start, end - 1), BigInt);
    const all = await logits(read);
    const vocabulary = all.length / read.length;
    let nats = 0;
    for (; at < end; at++) {
      const row = at - 1 - start;
      nats += surprise(all.subarray(row * vocabulary, (row + 1) * vocabulary), tokens[at] as number);
    }
    yield nats;
  }
}
