/** After so many secant steps the search only bisects. */
const secantsMax = 12;

/**
 * The largest whole number from `min` to `max` at which a rising function is at most 0; `min` − 1 if there is none. The
 * secant method needs about half as many values as bisection, and each value of the PLD accountant takes milliseconds.
 */
export function lastWithin(
  excess: (at: number) => number,
  { min, max, guess }: { readonly min: number; readonly max: number; readonly guess: number },
): number {
  let [low, high] = [min - 1, max + 1];
  let previous = { at: Number.NaN, value: Number.NaN };
  for (let tries = 0, next = guess; high - low > 1; tries++) {
    const at = Math.min(high - 1, Math.max(low + 1, Math.floor(next)));
    const value = excess(at);
    if (value <= 0) low = at;
    else high = at;
    const secant = at - (value * (at - previous.at)) / (value - previous.value);
    const halfway = Math.min((low + high) / 2, high > max ? 2 * low : max);
    const isUseful = tries < secantsMax && secant >= low && secant < (high > max ? halfway : high);
    next = isUseful ? secant : halfway;
    previous = { at, value };
  }
  return low;
}
