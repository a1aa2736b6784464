/** Loops over the vocabulary count by index: with iterators and callbacks, sampling took 40 % of a 135M model's time. */
import { EngineError } from '@murmuration/base';

export interface Drawing {
  /** 0 takes the likeliest token. */
  readonly temperature: number;
  readonly topP: number;
}

/** So many times less likely than the likeliest token, one is left out where tokens are sorted. */
const negligible = 1e-6;

/** The fewest of the likeliest tokens that together have the share `topP` of the weight. The highest weight is 1. */
function likeliest(weights: Float64Array, topP: number): readonly number[] {
  const tokens: number[] = [];
  let total = 0;
  for (let token = 0; token < weights.length; token++) {
    const weight = weights[token] as number;
    total += weight;
    if (weight >= negligible) tokens.push(token);
  }
  tokens.sort((a, b) => (weights[b] as number) - (weights[a] as number) || a - b);
  let left = topP * total;
  const count = tokens.findIndex((token) => {
    left -= weights[token] as number;
    return left <= 0;
  });
  return count < 0 ? tokens : tokens.slice(0, count + 1);
}

/** The likeliest token that may be drawn, or -1. */
function bestOf(logits: Float32Array, mayDraw: (token: number) => boolean): number {
  let best = -1;
  let highest = Number.NEGATIVE_INFINITY;
  for (let token = 0; token < logits.length; token++)
    if ((logits[token] as number) > highest && mayDraw(token)) {
      best = token;
      highest = logits[token] as number;
    }
  return best;
}

/** Where the running sum of the weights passes the share `unit` of their total. */
function placeOf(weights: Float64Array, unit: number): number | undefined {
  let total = 0;
  for (let place = 0; place < weights.length; place++) total += weights[place] as number;
  let left = unit * total;
  for (let place = 0; place < weights.length; place++) {
    left -= weights[place] as number;
    if (left < 0) return place;
  }
  return undefined;
}

/** The error for logits whose maximum is `highest`. */
export const notFinite = (highest: number | undefined): EngineError =>
  new EngineError(
    `Cannot generate text: the logits are not finite (the maximum is ${highest ?? 'none'}). Training may have diverged.`,
    { code: 'not-finite' },
  );

/**
 * Draws a token by its logits: the likeliest at temperature 0, else in proportion to exp(logit ÷ temperature); `unit`
 * is a random number from 0 to 1. Throws `EngineError` `not-finite` where no logit is a number.
 */
export function drawToken(
  logits: Float32Array,
  mayDraw: (token: number) => boolean,
  { temperature, topP }: Drawing,
  unit: number,
): number {
  const best = bestOf(logits, mayDraw);
  const highest = logits[best];
  if (highest === undefined || !Number.isFinite(highest)) throw notFinite(highest);
  if (temperature === 0) return best;
  const weights = new Float64Array(logits.length);
  for (let token = 0; token < logits.length; token++)
    if (mayDraw(token)) weights[token] = Math.exp(((logits[token] as number) - highest) / temperature);
  if (topP >= 1) return placeOf(weights, unit) ?? best;
  const candidates = likeliest(weights, topP);
  const place = placeOf(
    Float64Array.from(candidates, (token) => weights[token] as number),
    unit,
  );
  return place === undefined ? best : (candidates[place] as number);
}
