/** Upper tails, computed as such, so that small p-values keep their digits. They are only reported: no query follows from them. */
import { ibeta, uppRegGamma } from 'jstat';

export const chiSquaredTail = (statistic: number, freedom: number): number =>
  uppRegGamma(freedom / 2, statistic / 2);

/** With one degree of freedom, `statistic` is the square of Student's t. */
export function fTail(statistic: number, freedom: number, residualFreedom: number): number {
  if (residualFreedom === Infinity) return chiSquaredTail(statistic * freedom, freedom);
  const [a, b] = [residualFreedom / 2, freedom / 2];
  return ibeta(a / (a + b * statistic), a, b) as number;
}
