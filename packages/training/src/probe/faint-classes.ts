import { addScaled, dot } from '@murmuration/base';
import { type ClassSums, type ProbeShape, recordCount } from '@murmuration/delta';

/** Below it, the noise moves a class's decision threshold by more than a quarter of its margin. */
const deviationsMin = 3;

/** The number of classes that the sums lack, or whose mean differs from the other records' no more than the noise explains. */
export function faintClassCount(totals: ClassSums, shape: ProbeShape): number {
  const { classes, width, multiple } = shape;
  const { counts, sums, variances } = totals;
  const records = recordCount(totals, shape);
  const all = new Float64Array(width);
  let allVariance = 0;
  for (const group of multiple ? [classes] : sums.keys()) {
    addScaled(all, sums[group] as Float32Array, 1);
    allVariance += variances[group] as number;
  }
  return sums.slice(0, classes).filter((sum, group) => {
    const [count, own] = [counts[group] as number, variances[group] as number];
    const others = records - count;
    if (count < 1 || others < 1) return true;
    const difference = all.map((value, at) => {
      const inClass = sum[at] as number;
      return inClass / count - (value - inClass) / others;
    });
    const variance = own / count ** 2 + (allVariance + (multiple ? own : -own)) / others ** 2;
    return dot(difference, difference) < variance * (width + deviationsMin * Math.sqrt(2 * width));
  }).length;
}
