import { DataError } from '../errors.ts';

/**
 * Poisson sampling: each of `count` units is drawn with the probability `rate`, whatever becomes of the others; those
 * drawn rise. `random` gives uniform numbers in [0, 1). It is asked once for each unit drawn, and once more: what it
 * tells is how many are passed over. Throws `DataError` `bad-input`.
 */
export function drawUnits(count: number, rate: number, random: () => number): number[] {
  if (!Number.isSafeInteger(count) || count < 0 || !(rate >= 0 && rate <= 1))
    throw new DataError(`expected a number of units and a probability, got ${count} and ${rate}`, {
      code: 'bad-input',
      count,
      rate,
    });
  const drawn: number[] = [];
  if (rate === 0) return drawn;
  const logMissed = Math.log1p(-rate);
  const skip = (): number => Math.floor(Math.log1p(-random()) / logMissed);
  for (let unit = skip(); unit < count; unit += 1 + skip()) drawn.push(unit);
  return drawn;
}
