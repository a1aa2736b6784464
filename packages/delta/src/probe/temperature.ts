/**
 * Temperature scaling (Guo et al. 2017) from curves that add up over sites. A curve has the rises of the summed Brier score
 * from each of `temperatures` to the next, and last the variance of their noise.
 */

export const temperatures: readonly number[] = [1 / 16, 1 / 8, 1 / 4, 1 / 2, 1, 2, 4, 8, 16, 32, 64, 128];
export const curveLength: number = temperatures.length;

/** The index that counts where the curve is flat or mostly noise. Tuning data had their best temperatures between 1 and 8. */
const usualIndex = 5.5;
/** The cost of an octave's distance from it, squared: in Brier score, and in deviations of the noise. */
const pull = { least: 0.02, noise: 0.25 } as const;
const quarterOctave = Math.sqrt(Math.sqrt(2));

/** R163: The best temperature, to a quarter of an octave, by a parabola through the lowest point and its neighbors. */
export function temperatureOf(curve: ArrayLike<number>): number {
  const weight = pull.least + pull.noise * Math.sqrt(Math.max(0, curve[curveLength - 1] as number));
  let level = 0;
  const costs = temperatures.map((_, at) => {
    level += curve[at - 1] ?? 0;
    return level + weight * (at - usualIndex) * (at - usualIndex);
  });
  const best = costs.indexOf(Math.min(...costs));
  const [before, lowest, after] = [costs[best - 1], costs[best] as number, costs[best + 1]];
  let temperature = temperatures[best] as number;
  if (before === undefined || after === undefined) return temperature;
  const quarters = Math.round((2 * (before - after)) / (before + after - 2 * lowest));
  for (let done = 0; done < Math.abs(quarters); done++)
    temperature *= quarters > 0 ? quarterOctave : 1 / quarterOctave;
  return temperature;
}
