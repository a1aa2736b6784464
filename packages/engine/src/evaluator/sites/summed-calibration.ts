import type { Curve } from '@murmuration/base/metrics';
import { mergedUntil, type ScoreSums, sumOver } from '@murmuration/secure';
import { calibrationGroupsMax } from '../defaults.ts';
import { sigmoid, wilson } from '../metrics/estimates.ts';

/** Each point has enough patients of both outcomes; a single point is no curve. A patient counts about `weight` times. */
export function summedCalibration(sums: ScoreSums, cellMin: number, weight = 1): readonly Curve[] {
  const [others = [], own = []] = sums.histograms[0] ?? [];
  const bins = Array.from(own, (events, bin) => ({
    events,
    rows: events + (others[bin] as number),
    risk: sigmoid(sums.logitAt(bin)),
  })).filter(({ rows }) => rows > 0);
  const countsOf = (some: Readonly<typeof bins>): readonly [number, number] => [
    sumOver(some, ({ rows }) => rows),
    sumOver(some, ({ events }) => events),
  ];
  const [all] = countsOf(bins);
  const points = mergedUntil(bins, (some) => {
    const [rows, events] = countsOf(some);
    return rows >= all / calibrationGroupsMax && Math.min(events, rows - events) >= cellMin * weight;
  }).map((some) => {
    const [rows, events] = countsOf(some);
    return [
      sumOver(some, (bin) => bin.rows * bin.risk) / rows,
      events / rows,
      ...wilson(events / rows, rows / weight),
    ];
  });
  return points.length > 1 ? [{ kind: 'risk', points }] : [];
}
