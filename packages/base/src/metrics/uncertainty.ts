/** A 95 % confidence interval. */
export type Interval = readonly [low: number, high: number];

/** A few dozen points, however many samples there are. */
export interface Curve {
  /**
   * `roc` has the true against the false positive rate. The others are calibration curves, with the observed against the
   * predicted mean in each quantile: of a `risk`, of the most probable class's `confidence`, or of a regression's `value`.
   */
  readonly kind: 'roc' | 'risk' | 'confidence' | 'value';
  /** x and y, followed by the interval of y if there is one. */
  readonly points: readonly (readonly number[])[];
}

/** What every kind of result has beside its metrics. */
export interface Uncertainty {
  /** By the name of the metric. There is none below 10 samples or clusters, or if the standard error is 0. */
  readonly intervals?: Readonly<Record<string, Interval>>;
  /** The number of patients or other groups, if some have several rows. The intervals are then cluster-robust. */
  readonly clusters?: number;
  readonly curves?: readonly Curve[];
}
