import type { WriteOptions } from './writer.ts';

/**
 * OpenAI's penalties: logit − count · frequency − (count > 0) · presence, where `counts` has how often each token was
 * drawn before.
 */
export function penalized(
  logits: Float32Array,
  counts: ReadonlyMap<number, number>,
  { frequencyPenalty = 0, presencePenalty = 0 }: Pick<WriteOptions, 'frequencyPenalty' | 'presencePenalty'>,
): Float32Array {
  if (frequencyPenalty === 0 && presencePenalty === 0) return logits;
  const lowered = logits.slice();
  for (const [token, count] of counts)
    lowered[token] = (logits[token] as number) - count * frequencyPenalty - presencePenalty;
  return lowered;
}
