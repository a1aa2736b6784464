import type { Curve } from '@murmuration/base/metrics';
import { calibrationGroupsMax, calibrationUnitsMin, intervalUnitsMin } from '../defaults.ts';
import type { Estimate, OfRow, Sample } from './estimates.ts';
import { rankIn } from './rank-in.ts';

/** Rows by quantile, as in scikit-learn's `calibration_curve`. A group of few patients joins its neighbor. */
function quantileGroups(sample: Sample, predicted: OfRow): readonly (readonly number[])[] {
  const count = Math.min(calibrationGroupsMax, Math.floor(sample.units / intervalUnitsMin));
  if (count === 0) return [];
  const sorted = new Float64Array(sample.rows).map((_, row) => predicted(row)).sort();
  const edges = new Float64Array(count - 1).map(
    (_, index) => sorted[Math.floor(((index + 1) * (sample.rows - 1)) / count)] as number,
  );
  const quantiles = Array.from({ length: count }, (): number[] => []);
  for (let row = 0; row < sample.rows; row++) quantiles[rankIn(edges, predicted(row), false)]?.push(row);
  const groups: number[][] = [];
  let waiting: number[] = [];
  for (const rows of quantiles) {
    waiting = waiting.concat(rows);
    if (sample.subset(waiting).units >= calibrationUnitsMin) groups.push(waiting.splice(0));
  }
  return groups.with(-1, waiting.concat(groups.at(-1) ?? []));
}

/**
 * The calibration curve, or none of too few samples. `observe` estimates the outcome in a group, whose row `index` is
 * `rowOf(index)` in the whole sample.
 */
export function calibrationCurves(
  kind: Curve['kind'],
  sample: Sample,
  predicted: OfRow,
  observe: (group: Sample, rowOf: OfRow) => Estimate,
): readonly Curve[] {
  const points = quantileGroups(sample, predicted).map((rows) => {
    const group = sample.subset(rows);
    const rowOf: OfRow = (index) => rows[index] as number;
    const observed = observe(group, rowOf);
    const mean = group.sum((index) => predicted(rowOf(index))) / group.rows;
    return [mean, observed.value, ...(group.interval(observed) ?? [])].map((value) =>
      Number(value.toPrecision(6)),
    );
  });
  return points.length > 0 ? [{ kind, points }] : [];
}
