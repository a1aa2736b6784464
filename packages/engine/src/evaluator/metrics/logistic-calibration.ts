/** Logistic recalibration (Cox 1958; Van Calster et al. 2019) of predicted log-odds against outcomes of 0 and 1. */
import { newtonStepsMax } from '../defaults.ts';
import { type Estimate, type OfRow, type Sample, sigmoid } from './estimates.ts';

const tolerance = 1e-10;

type Range = readonly [min: number, max: number];

function rangeOf({ rows }: Sample, logit: OfRow, counts: (row: number) => boolean): Range {
  let [min, max] = [Infinity, -Infinity];
  for (let row = 0; row < rows; row++) {
    if (!counts(row)) continue;
    min = Math.min(min, logit(row));
    max = Math.max(max, logit(row));
  }
  return [min, max];
}

/** The intercept with the log-odds as an offset. `undefined` with one class. */
export function calibrationIntercept(sample: Sample, logit: OfRow, outcome: OfRow): Estimate | undefined {
  const events = sample.sum(outcome);
  const observed = Math.log(events / (sample.rows - events));
  if (!Number.isFinite(observed)) return undefined;
  const [min, max] = rangeOf(sample, logit, () => true);
  let [low, high, value] = [observed - max - 1, observed - min + 1, 0];
  for (let step = 0; step < newtonStepsMax; step++) {
    let [score, information] = [0, 0];
    for (let row = 0; row < sample.rows; row++) {
      const risk = sigmoid(value + logit(row));
      score += outcome(row) - risk;
      information += risk * (1 - risk);
    }
    if (Math.abs(score) <= tolerance * information || high - low < tolerance) {
      const influence: OfRow = (row) => (outcome(row) - sigmoid(value + logit(row))) / information;
      return { value, influence, variance: 1 / information, scale: 'linear' };
    }
    [low, high] = score > 0 ? [value, high] : [low, value];
    const next = value + score / information;
    // Newton's step overshoots where the risks are near 0 or 1.
    value = next > low && next < high ? next : (low + high) / 2;
  }
  return undefined;
}

/** The slope beside a free intercept. `undefined` unless the classes overlap: then the likelihood has no maximum. */
export function calibrationSlope(sample: Sample, logit: OfRow, outcome: OfRow): Estimate | undefined {
  const [minNegative, maxNegative] = rangeOf(sample, logit, (row) => outcome(row) === 0);
  const [minPositive, maxPositive] = rangeOf(sample, logit, (row) => outcome(row) === 1);
  if (maxNegative <= minPositive || maxPositive <= minNegative) return undefined;
  const center = sample.sum(logit) / sample.rows;
  let [intercept, value] = [0, 0];
  for (let step = 0; step < newtonStepsMax; step++) {
    let [residuals, products, weights, moment, squares] = [0, 0, 0, 0, 0];
    for (let row = 0; row < sample.rows; row++) {
      const x = logit(row) - center;
      const risk = sigmoid(intercept + value * x);
      const weight = risk * (1 - risk);
      residuals += outcome(row) - risk;
      products += (outcome(row) - risk) * x;
      weights += weight;
      moment += weight * x;
      squares += weight * x * x;
    }
    const mean = moment / weights;
    const variance = 1 / (squares - mean * moment);
    const change = variance * (products - mean * residuals);
    value += change;
    intercept += residuals / weights - mean * change;
    if (!(change ** 2 / variance + residuals ** 2 / weights < tolerance * 1e-6)) continue;
    const influence: OfRow = (row) => {
      const x = logit(row) - center;
      return variance * (x - mean) * (outcome(row) - sigmoid(intercept + value * x));
    };
    return { value, influence, variance, coefficients: 2, scale: 'linear' };
  }
  return undefined;
}
