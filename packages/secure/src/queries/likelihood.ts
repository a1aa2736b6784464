// biome-ignore-all lint/plugin: enters only this site's own answer
/**
 * One site's part of a regression's likelihood. A site's own intercept or baseline hazard is eliminated here, so neither
 * its size and risk nor an event time is a coordinate of the sum. The common intercept is then idle: its score is 0.
 */
import { addOuter, addScaled, dot, type Triangle, triangleIn, triangleSize } from '@murmuration/base';
import { logitMax } from './defaults.ts';
import { familyOf } from './design.ts';
import { addAt, sumOver, within } from './fixed-point.ts';
import {
  byPatient,
  type Coding,
  latestFirst,
  readerOf,
  type SiteRows,
  type Table,
  type Where,
} from './variables.ts';

export interface Model {
  readonly outcome: Coding;
  readonly terms: readonly Coding[];
  readonly where?: Where;
  readonly bySite?: boolean;
}

export interface Point extends Model {
  /** The intercept, and a coefficient for each term. */
  readonly point: readonly number[];
}

export interface NewtonSums {
  /** Squared residuals, or the negative log-likelihood; 0 for a logistic regression with one intercept. */
  readonly loss: number;
  readonly score: Float64Array;
  readonly matrix: Triangle;
}

export const newtonSumsIn = (vector: Float64Array, size: number): NewtonSums => ({
  loss: vector[0] as number,
  score: vector.subarray(1, 1 + size),
  matrix: triangleIn(vector.subarray(1 + size), size),
});

const sigmoid = (logit: number): number => 1 / (1 + Math.exp(-logit));

function roundedTo(bits: number | undefined, weight: number): number {
  if (bits === undefined || weight === 0) return weight;
  const unit = 2 ** (Math.floor(Math.log2(weight)) - bits);
  return unit * Math.round(weight / unit);
}

export class Likelihood {
  readonly outcomeAt: (row: number) => number;
  readonly #data: Table;
  readonly #rows: SiteRows;
  readonly #some: readonly number[];
  readonly #model: Point;
  readonly #isLinear: boolean;
  readonly #terms: readonly ((row: number) => number)[];
  readonly #x: Float64Array;

  constructor(data: Table, rows: SiteRows, some: readonly number[], model: Point) {
    this.outcomeAt = readerOf(data, rows, model.outcome);
    this.#data = data;
    this.#rows = rows;
    this.#some = some;
    this.#model = model;
    this.#isLinear = familyOf(data) === 'linear';
    this.#x = new Float64Array(model.point.length);
    this.#terms = [() => 1, ...model.terms.map((coding) => readerOf(data, rows, coding))];
  }

  /** Valid until the next call. */
  #termsAt(row: number, origin?: Float64Array): Float64Array {
    for (const [at, term] of this.#terms.entries()) this.#x[at] = term(row) - (origin?.[at] ?? 0);
    return this.#x;
  }

  /** The linear predictor. Its bound keeps the sums finite after a step that went too far. */
  predictorAt(row: number): number {
    const predictor = dot(this.#termsAt(row), this.#model.point);
    return this.#isLinear ? predictor : within(300, predictor);
  }

  /** The site's own intercept. It is infinite if all have one outcome, unless `margin` events are assumed of each. */
  offset(margin = 0): number {
    if (!this.#model.bySite || this.#some.length === 0) return 0;
    const predictors = this.#some.map((row) => this.predictorAt(row));
    const [count, observed] = [predictors.length, sumOver(this.#some, this.outcomeAt)];
    if (this.#isLinear) return (observed - sumOver(predictors)) / count;
    const events = Math.max(margin, Math.min(count - margin, observed));
    if (events === 0 || events === count) return events === 0 ? -Infinity : Infinity;
    let offset = 0;
    for (let step = 256; step > Number.EPSILON; step /= 2)
      offset += step * Math.sign(events - sumOver(predictors, (predictor) => sigmoid(predictor + offset)));
    return offset;
  }

  /** Breslow's estimate of the site's cumulative baseline hazard. */
  baselineHazard(horizon: number): number {
    let [atRisk, hazard] = [0, 0];
    for (const [time, tied] of latestFirst(this.#data, this.#rows, this.#some)) {
      atRisk += sumOver(tied, (row) => Math.exp(this.predictorAt(row)));
      if (time <= horizon) hazard += sumOver(tied, this.outcomeAt) / atRisk;
    }
    return hazard;
  }

  /** The vector of `NewtonSums`. `patients`: the outer products of each patient's score, in place of the Hessian. */
  sums(kind: 'hessian' | 'patients' = 'hessian', weightBits?: number): Float64Array {
    const vector = new Float64Array(triangleSize(this.#x.length + 1));
    const sums = newtonSumsIn(vector, this.#x.length);
    if (this.#some.length === 0) return vector;
    vector[0] = this.#data.survival ? this.#addCox(sums) : this.#addGlm(sums, kind, weightBits);
    if (this.#model.bySite) sums.matrix[0]?.fill(1);
    return vector;
  }

  /** The weighted mean. It starts from a row, so that a term that is constant at this site becomes exactly 0. */
  #center(weightAt: (row: number) => number): Float64Array {
    const first = this.#termsAt(this.#some[0] as number).slice();
    const [center, total] = [first.slice(), sumOver(this.#some, weightAt) || 1];
    for (const row of this.#some) {
      const share = weightAt(row) / total;
      addScaled(center, this.#termsAt(row, first), share);
    }
    return center;
  }

  #addGlm({ score, matrix }: NewtonSums, kind: 'hessian' | 'patients', weightBits?: number): number {
    const [offset, isLinear, { bySite }] = [this.offset(), this.#isLinear, this.#model];
    const meanAt = (row: number): number =>
      isLinear ? offset + this.predictorAt(row) : sigmoid(offset + this.predictorAt(row));
    const weightOf = (mean: number): number => (isLinear ? 1 : mean * (1 - mean));
    const center = bySite ? this.#center((row) => weightOf(meanAt(row))) : undefined;
    let loss = 0;
    for (const own of kind === 'hessian' ? [this.#some] : byPatient(this.#rows, this.#some)) {
      const target = kind === 'hessian' ? score : new Float64Array(score.length);
      for (const row of own) {
        const mean = meanAt(row);
        const [residual, x] = [this.outcomeAt(row) - mean, this.#termsAt(row, center)];
        if (isLinear) loss += residual * residual;
        else if (bySite) loss -= within(2 * logitMax, Math.log1p(-Math.abs(residual)));
        addScaled(target, x, residual);
        if (kind === 'hessian') addOuter(matrix, x, roundedTo(weightBits, weightOf(mean)));
      }
      if (kind === 'patients') addOuter(matrix, target, 1);
    }
    return loss;
  }

  /** The partial likelihood with Efron's (1977) treatment of ties, as in R and lifelines. */
  #addCox({ score, matrix }: NewtonSums): number {
    const center = this.#center(() => 1);
    const riskAt = (row: number): number => Math.exp(this.predictorAt(row));
    /** Σ risk, followed by Σ risk × term. */
    const momentsOf = (some: readonly number[]): Float64Array => {
      const moments = new Float64Array(score.length);
      for (const row of some) {
        const risk = riskAt(row);
        addScaled(moments, this.#termsAt(row, center), risk);
        addAt(moments, 0, risk);
      }
      return moments;
    };
    const atRisk = momentsOf([]);
    let [loss, cumulative] = [0, 0];
    const steps = Array.from(latestFirst(this.#data, this.#rows, this.#some).values(), (tied) => {
      addScaled(atRisk, momentsOf(tied), 1);
      const events = tied.filter(this.outcomeAt);
      const [ofEvents, step] = [momentsOf(events), { tied, hazard: 0, spared: 0 }];
      for (const [at, row] of events.entries()) {
        const left = atRisk.slice();
        addScaled(left, ofEvents, -at / events.length);
        const total = left[0] as number;
        addOuter(matrix, left.with(0, 0), -1 / (total * total));
        step.hazard += 1 / total;
        step.spared += at / events.length / total;
        loss += Math.log(total) - this.predictorAt(row);
      }
      return step;
    });
    for (const { tied, hazard, spared } of steps.reverse()) {
      cumulative += hazard;
      for (const row of tied) {
        const expected = riskAt(row) * (cumulative - spared * this.outcomeAt(row));
        const x = this.#termsAt(row, center);
        addScaled(score, x, this.outcomeAt(row) - expected);
        addOuter(matrix, x, expected);
      }
    }
    return loss;
  }
}
