/** For our other packages only. It imports no library, so that the dashboard can load it in a browser. */
export {
  allMetricNames,
  baselineWarning,
  type DescribedMetric,
  describeMetrics,
  type MetricKind,
  metricKindOf,
} from './description.ts';
export { type CreateElement, curveLabels, drawCurve } from './draw-curve.ts';
export type { Curve, Interval, Uncertainty } from './uncertainty.ts';
