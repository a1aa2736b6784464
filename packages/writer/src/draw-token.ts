import { WriterError } from './errors.ts';

export interface Drawing {
  /** 0 takes the likeliest token. */
  readonly temperature: number;
  readonly topP: number;
}

/** So many times less likely than the likeliest token, one is left out where tokens are sorted. */
const negligible = 1e-6;

/** The fewest of the likeliest tokens that together have the share `topP` of the weight. */
function likeliest(weights: Float64Array, highest: number, topP: number): readonly number[] {
  const tokens: number[] = [];
  let total = 0;
  for (const [token, weight] of weights.entries()) {
    total += weight;
    if (weight >= highest * negligible) tokens.push(token);
  }
  tokens.sort((a, b) => (weights[b] as number) - (weights[a] as number) || a - b);
  let left = topP * total;
  const count = tokens.findIndex((token) => {
    left -= weights[token] as number;
    return left <= 0;
  });
  return count < 0 ? tokens : tokens.slice(0, count + 1);
}

/**
 * Draws a token by its logits: the likeliest at temperature 0, else in proportion to exp(logit ÷ temperature); `unit`
 * is a random number from 0 to 1. Throws `WriterError` `not-finite` where no logit is a number.
 */
export function drawToken(
  logits: Float32Array,
  mayDraw: (token: number) => boolean,
  { temperature, topP }: Drawing,
  unit: number,
): number {
  let best = -1;
  for (const [token, logit] of logits.entries())
    if (logit > (logits[best] ?? Number.NEGATIVE_INFINITY) && mayDraw(token)) best = token;
  const highest = logits[best];
  if (highest === undefined || !Number.isFinite(highest))
    throw new WriterError(
      `Cannot generate text: the logits are not finite (the maximum is ${highest ?? 'none'}). ` +
        'Training may have diverged.',
      {
        code: 'not-finite',
      },
    );
  if (temperature === 0) return best;
  const weights = Float64Array.from(logits, (logit, token) =>
    mayDraw(token) ? Math.exp((logit - highest) / temperature) : 0,
  );
  const candidates = topP < 1 ? likeliest(weights, 1, topP) : weights.keys().toArray();
  let left = unit * candidates.reduce((sum, token) => sum + (weights[token] as number), 0);
  for (const token of candidates) {
    left -= weights[token] as number;
    if (left < 0) return token;
  }
  return best;
}
