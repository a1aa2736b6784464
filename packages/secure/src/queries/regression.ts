/** A regression of the label, in the columns' own units. The conventions are those of statsmodels and lifelines. */

import { dot, quadraticForm } from '@murmuration/base';
import type { Interval } from '@murmuration/base/metrics';
import { type Asking, ask } from './asking.ts';
import type { Cohort } from './cohort.ts';
import { freedomMin, normalPercentile } from './defaults.ts';
import { type CodedTerm, codingsOf, type Family, outcomeOf, type Term } from './design.ts';
import { bitsFor, square } from './fixed-point.ts';
import type { Model } from './likelihood.ts';
import { diverges, type Fit, newton } from './newton.ts';
import { askNewtonSums } from './newton-sums.ts';
import { fTail } from './p-values.ts';
import type { Table } from './variables.ts';

export interface Coefficient extends Term {
  readonly estimate?: number;
  readonly standardError?: number;
  readonly interval?: Interval;
  /** Of the two-sided Wald test. */
  readonly pValue?: number;
  readonly oddsRatio?: number;
  readonly oddsRatioInterval?: Interval;
  readonly hazardRatio?: number;
  readonly hazardRatioInterval?: Interval;
}

export interface PooledRegression {
  readonly family: 'linear' | 'logistic';
  /** Only the first two have coefficients. */
  readonly status: 'converged' | 'separation' | 'not-converged' | 'too-few-rows';
  readonly steps: number;
  /** The number of patients, if some have several rows. Standard errors are then cluster-robust. */
  readonly clusters?: number;
  readonly coefficients: readonly Coefficient[];
}

interface Design extends Pick<Model, 'where' | 'bySite'> {
  readonly family: Family;
  /** Of the rows that it uses. */
  readonly cohort: Cohort;
  readonly terms: readonly CodedTerm[];
  /** Whether the Hessian has rounded weights. */
  readonly isBlurred: boolean;
}

const isClustered = ({ family, cohort }: Design): boolean =>
  family !== 'cox' && cohort.patients !== cohort.rows;

/** The 97.5th percentile of Student's t, as a series in 1 ÷ freedom (Abramowitz & Stegun 26.7.5): within 3·10⁻⁷ from 20 on. */
const percentileOf = (freedom: number): number =>
  [normalPercentile, 2.372271230298562, 2.82249861574, 2.5558496795, 1.5895340534].reduceRight(
    (sum, term) => term + sum / freedom,
  );

/**
 * One more sum corrects the variances for repeated patients, or for rounded weights. For those, the variance is the maximum
 * of 2 cᵀu − uᵀHu, so an approximate u leaves only the square of its error.
 */
function* variancesOf(
  data: Table,
  design: Design,
  fit: Fit,
  contrasts: readonly Float64Array[],
): Asking<readonly number[]> {
  const solved = contrasts.map((contrast) => fit.hessian.solve(contrast));
  const variances = contrasts.map((contrast, at) => dot(contrast, solved[at] as Float64Array));
  if (!isClustered(design) && !design.isBlurred) return variances;
  const bits = bitsFor(design.cohort.rows * design.cohort.rows);
  const question = {
    kind: 'regression',
    ...fit.model,
    matrix: isClustered(design) ? 'patients' : 'hessian',
    bits,
  } as const;
  if (!data.study) {
    const { matrix } = yield* askNewtonSums(data, question);
    return solved.map((direction) => quadraticForm(matrix, direction));
  }
  const directions = solved.map((direction, at) =>
    [...direction].map((value) => value / Math.sqrt(variances[at] as number)),
  );
  const forms = yield* ask({ ...question, directions, bits: 40 }, directions.length, 40);
  return [...forms].map((form, at) => (variances[at] as number) * (isClustered(design) ? form : 2 - form));
}

function inferenceOf(
  family: Family,
  estimate: number,
  standardError: number,
  freedom: number,
): Partial<Coefficient> {
  const half = standardError * percentileOf(freedom);
  // biome-ignore lint/plugin: only reported; no query follows from it
  const ratioAt = (offset: number): number => Math.exp(estimate + offset);
  const [ratio, bounds] = [ratioAt(0), [ratioAt(-half), ratioAt(half)] as const];
  return {
    estimate,
    standardError,
    interval: [estimate - half, estimate + half],
    ...(standardError > 0 && { pValue: fTail(square(estimate / standardError), 1, freedom) }),
    ...(family === 'logistic' && { oddsRatio: ratio, oddsRatioInterval: bounds }),
    ...(family === 'cox' && { hazardRatio: ratio, hazardRatioInterval: bounds }),
  };
}

function* coefficientsOf(data: Table, design: Design, fit: Fit): Asking<readonly Coefficient[]> {
  const {
    family,
    bySite,
    cohort: { rows, patients },
  } = design;
  const { outcome, terms, point } = fit.model;
  const contrasts = [
    Float64Array.of(1, ...terms.map((term) => (term.length === 2 ? 0 : -term[1] / term[2]))),
    ...terms.map((term, at) => new Float64Array(point.length).with(at + 1, 1 / (term[2] ?? 1))),
  ];
  const variances = yield* variancesOf(data, design, fit, contrasts);
  const intercepts = bySite ? (fit.matrix[0]?.[0] as number) : 1;
  const freedom = rows - terms.length - intercepts;
  const isStudent = family === 'linear' && !isClustered(design);
  const ofClusters = isClustered(design) ? (patients / (patients - 1)) * ((rows - 1) / freedom) : 1;
  const [mean, unit] = outcome.length === 2 ? [0, 1] : [outcome[1], outcome[2]];
  const [intercept, ...slopes] = contrasts.map((contrast, at): Partial<Coefficient> => {
    if (diverges(fit, contrast)) return { omitted: 'separation' };
    const variance = (variances[at] as number) * (isStudent ? fit.loss / freedom : ofClusters);
    const estimate = (at === 0 ? mean : 0) + unit * dot(contrast, point);
    return inferenceOf(
      family,
      estimate,
      unit * Math.sqrt(Math.max(0, variance)),
      isStudent ? freedom : Infinity,
    );
  });
  return [
    ...(bySite ? [] : [{ column: null, ...intercept }]),
    ...design.terms.map(
      ({ coding, ...term }): Coefficient =>
        coding ? { ...term, ...(slopes[terms.indexOf(coding)] ?? { omitted: 'collinear' }) } : term,
    ),
  ];
}

export function* regress(
  data: Table,
  design: Design,
): Asking<Omit<PooledRegression, 'family'> & { readonly fit?: Fit }> {
  const { family: _, cohort, isBlurred, ...model } = design;
  const { rows, patients } = cohort;
  const [outcome, terms] = [outcomeOf(data, cohort), codingsOf(design.terms)];
  if (!outcome || Math.min(patients, rows - terms.length - 1) < freedomMin)
    return { status: 'too-few-rows', steps: 0, coefficients: [] };
  const { steps, fit } = yield* newton(data, { ...model, outcome, terms }, { rows, isBlurred });
  if (!fit) return { status: 'not-converged', steps, coefficients: [] };
  return {
    status: fit.earlier ? 'separation' : 'converged',
    steps,
    ...(isClustered(design) && { clusters: patients }),
    coefficients: yield* coefficientsOf(data, design, fit),
    fit,
  };
}
