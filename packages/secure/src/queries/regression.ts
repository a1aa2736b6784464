/** The regression of the label on all columns, in their own units. The conventions are those of statsmodels. */
import type { Interval } from '@murmuration/base/metrics/internal';
import { dot, quadraticForm } from './cholesky.ts';
import type { Cohort } from './cohort.ts';
import { freedomMin } from './defaults.ts';
import { type CodedTerm, familyOf, outcomeOf, type Term, termsOf } from './design.ts';
import { type Asking, diverges, type Fit, newton, withPatients } from './newton.ts';
import type { Table } from './variables.ts';

export interface Coefficient extends Term {
  readonly estimate?: number;
  readonly standardError?: number;
  readonly interval?: Interval;
  readonly oddsRatio?: number;
  readonly oddsRatioInterval?: Interval;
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

/** The 97.5th percentile of Student's t, as a series in 1 ÷ freedom (Abramowitz & Stegun 26.7.5): within 3·10⁻⁷ from 20 on. */
const percentileOf = (freedom: number): number =>
  [1.959963984540054, 2.372271230298562, 2.82249861574, 2.5558496795, 1.5895340534].reduceRight(
    (sum, term) => term + sum / freedom,
  );

function estimateOf(
  fit: Fit,
  { rows, patients }: Cohort,
  contrast: Float64Array,
  offset = 0,
): Partial<Coefficient> {
  if (diverges(fit, contrast)) return { omitted: 'separation' };
  const isLinear = fit.outcome.length === 3;
  const unit = fit.outcome[2] ?? 1;
  const freedom = rows - fit.point.length;
  const solved = fit.hessian.solve(contrast);
  const variance = fit.patients
    ? quadraticForm(fit.patients, solved) * (patients / (patients - 1)) * ((rows - 1) / freedom)
    : dot(contrast, solved) * (isLinear ? fit.squares / freedom : 1);
  const estimate = offset + unit * dot(contrast, fit.point);
  const standardError = unit * Math.sqrt(Math.max(0, variance));
  const half = standardError * percentileOf(isLinear && !fit.patients ? freedom : Number.POSITIVE_INFINITY);
  const [low, high] = [estimate - half, estimate + half];
  return {
    estimate,
    standardError,
    interval: [low, high],
    ...(!isLinear && { oddsRatio: Math.exp(estimate), oddsRatioInterval: [Math.exp(low), Math.exp(high)] }),
  };
}

function coefficientsOf(fit: Fit, cohort: Cohort, terms: readonly CodedTerm[]): readonly Coefficient[] {
  const atZero = Float64Array.of(1, ...fit.terms.map((term) => (term.length === 3 ? -term[1] / term[2] : 0)));
  return [
    { column: null, ...estimateOf(fit, cohort, atZero, fit.outcome.length === 3 ? fit.outcome[1] : 0) },
    ...terms.map(({ coding, ...term }): Coefficient => {
      if (!coding) return term;
      if (!fit.terms.includes(coding)) return { ...term, omitted: 'collinear' };
      const perUnit = Float64Array.of(
        0,
        ...fit.terms.map((each) => Number(each === coding) / (coding[2] ?? 1)),
      );
      return { ...term, ...estimateOf(fit, cohort, perUnit) };
    }),
  ];
}

/** Returns `undefined` where no regression applies. */
export function* regress(data: Table, cohort: Cohort): Asking<PooledRegression | undefined> {
  const family = familyOf(data);
  if (!family) return undefined;
  const { rows, patients } = cohort;
  const [outcome, terms] = [outcomeOf(cohort), termsOf(data, cohort)];
  const codings = terms.map(({ coding }) => coding).filter((coding) => coding !== undefined);
  if (!outcome || Math.min(patients, rows - codings.length - 1) < freedomMin)
    return { family, status: 'too-few-rows', steps: 0, coefficients: [] };
  const { steps, fit } = yield* newton(cohort, outcome, codings);
  if (!fit) return { family, status: 'not-converged', steps, coefficients: [] };
  return {
    family,
    status: fit.earlier ? 'separation' : 'converged',
    steps,
    ...(patients < rows && { clusters: patients }),
    coefficients: coefficientsOf(yield* withPatients(cohort, fit), cohort, terms),
  };
}
