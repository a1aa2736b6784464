/**
 * Is the gradient along a line what the loss says? First the loss alone is asked, a little behind and ahead of the
 * point: a third of the work of a gradient. Where that does not settle it, because the loss is bent or has kinks, its
 * change is compared with the integral of the gradients on the way.
 */
import {
  checkTolerance,
  differenceTolerance,
  lossRounding,
  panelTriplings,
  quadratureShareMax,
  roundingShareMax,
  stepDivisors,
} from './defaults.ts';

/** A place on a line. */
export interface Place {
  readonly loss: number;
  /** The gradient there, along the line. */
  readonly slope: number;
}

/** A line through the point that is checked: 0 is the point, 1 and -1 are as far from it as anything is measured. */
export interface Line {
  readonly start: Place;
  /** How steep the line can be by the gradient's norm: what differences are measured by. */
  readonly steepness: number;
  lossAt(by: number): Promise<number>;
  placeAt(by: number): Promise<Place>;
}

/** What a line tells. Both numbers are shares of its steepness. */
export interface Comparison {
  /** The difference between the loss and the gradients, without what float32's rounding of the loss explains. */
  readonly relativeError: number;
  /** How much of a difference kinks may hide, or feign. */
  readonly unresolved: number;
}

/** Whether a slope can be seen beside the loss's rounding. */
export const isVisible = (loss: number, slope: number): boolean =>
  !(lossRounding * Math.abs(loss) > checkTolerance * slope);

/** What the rounding of the loss explains of a slope that is told by two losses, each `step` from the point. */
const roundingAt = ({ start }: Line, step: number): number => (lossRounding * Math.abs(start.loss)) / step;

const relativeTo = (line: Line, step: number, error: number): number =>
  Math.max(0, Math.abs(error) - roundingAt(line, step)) / line.steepness;

/** Long and short ones, without those that are so short that they drown in rounding. */
const stepsOf = (line: Line): readonly number[] =>
  stepDivisors
    .map((divisor) => 1 / divisor)
    .filter((step, index) => index === 0 || roundingAt(line, step) <= roundingShareMax * line.steepness);

const mean = (values: readonly number[]): number =>
  values.reduce((sum, value) => sum + value, 0) / values.length;

/** What the loss alone tells. */
export interface LossComparison {
  /** As a share of the line's steepness. */
  readonly relativeError: number;
  /** It is the same over two steps: no kink, which matters less the shorter the step. */
  readonly isSteady: boolean;
}

/** The smallest difference, over long and short steps, between the gradient and the loss's own slope. */
export async function compareLosses(line: Line): Promise<LossComparison> {
  let least = Number.POSITIVE_INFINITY;
  let before = Number.NaN;
  for (const step of stepsOf(line)) {
    const change = ((await line.lossAt(step)) - (await line.lossAt(-step))) / (2 * step);
    const difference = change - line.start.slope;
    const relativeError = relativeTo(line, step, difference);
    if (relativeError <= differenceTolerance) return { relativeError, isSteady: true };
    if (!Number.isNaN(relativeError)) least = Math.min(least, relativeError);
    const isSteady = Math.abs(difference - before) <= differenceTolerance * line.steepness;
    if (isSteady && least > checkTolerance) return { relativeError: least, isSteady };
    before = difference;
  }
  return { relativeError: least, isSteady: false };
}

/**
 * Compares the loss's change from `-step` to `step` with the integral of the slope, by Simpson's rule or else by
 * midpoints of more and more parts; they tell the integral when they change little and a jump within a part would, too.
 */
async function compareOver(line: Line, step: number): Promise<Comparison> {
  const { start, steepness } = line;
  const [behind, ahead] = [await line.placeAt(-step), await line.placeAt(step)];
  const change = (ahead.loss - behind.loss) / (2 * step);
  const atEnds = (behind.slope + ahead.slope) / 2;
  const bySimpson = relativeTo(line, step, change - (atEnds + 2 * start.slope) / 3);
  const isSmooth = Math.abs(atEnds - start.slope) / 2 <= quadratureShareMax * steepness;
  if (isSmooth && bySimpson <= checkTolerance) return { relativeError: bySimpson, unresolved: 0 };
  const bend = Math.max(Math.abs(behind.slope - start.slope), Math.abs(ahead.slope - start.slope));
  if (bend <= quadratureShareMax * steepness) return { relativeError: bySimpson, unresolved: 0 };
  let middles = [-0.5, 0.5];
  let added = middles;
  const slopes: number[] = [];
  let integral = Number.NaN;
  let unresolved = Number.NaN;
  for (let tripling = 0; tripling <= panelTriplings && !(unresolved <= quadratureShareMax); tripling++) {
    for (const middle of added) slopes.push((await line.placeAt(middle * step)).slope);
    const before = integral;
    integral = mean(slopes);
    const byOneJump = (Math.max(...slopes) - Math.min(...slopes)) / slopes.length / 4;
    unresolved = Math.max(Math.abs(integral - before), byOneJump) / steepness;
    const third = 2 / middles.length / 3;
    added = middles.flatMap((middle) => [middle - third, middle + third]);
    middles = [...middles, ...added];
  }
  const all = [...slopes, behind.slope, ahead.slope];
  const outside = Math.max(Math.min(...all) - start.slope, start.slope - Math.max(...all));
  const relativeError = relativeTo(line, step, Math.max(outside, Math.abs(change - integral)));
  return { relativeError, unresolved: unresolved <= quadratureShareMax ? 0 : unresolved };
}

const isTold = ({ relativeError, unresolved }: Comparison): boolean =>
  unresolved === 0 || Number.isNaN(relativeError);

/** The first comparison over long and short steps that agrees, or else the one that comes closest to it. */
export async function compareGradients(line: Line): Promise<Comparison> {
  const found: Comparison[] = [];
  for (const step of stepsOf(line)) {
    const compared = await compareOver(line, step);
    if (compared.relativeError + compared.unresolved <= checkTolerance) return compared;
    found.push(compared);
  }
  const told = found.filter(isTold);
  const [closest = { relativeError: Number.NaN, unresolved: 0 }] = (told.length > 0 ? told : found).toSorted(
    (left, right) => left.relativeError + left.unresolved - (right.relativeError + right.unresolved),
  );
  return closest;
}
