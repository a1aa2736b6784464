import type { Cohort, PooledRegression } from '@murmuration/secure';
import { indent, rounded, type Section, whole } from './section.ts';

type Coefficient = PooledRegression['coefficients'][number];

const cautions: Readonly<Record<PooledRegression['status'], readonly string[]>> = {
  converged: [],
  separation: [
    'Separation: the marked terms predict some outcomes perfectly, so they have no finite estimate. The other estimates rest on the remaining rows.',
  ],
  'not-converged': [
    "No estimates: Newton's method did not converge. Separation or nearly collinear columns can cause that.",
  ],
  'too-few-rows': [
    'No estimates: the label hardly varies, or there are too few rows for so many coefficients.',
  ],
};

const omissions: Readonly<Partial<Record<string, string>>> = {
  rare: 'A rare term has fewer than 5 rows, which count as the reference or the mean.',
  collinear: 'A collinear term follows from those above it, and is left out.',
};

function cellsOf(term: Coefficient): readonly string[] {
  const { column, omitted, estimate = 0, standardError = 0, interval, oddsRatio, oddsRatioInterval } = term;
  if (omitted) return [omitted];
  const cells = [rounded(estimate), rounded(standardError, 3)];
  const range = (oddsRatioInterval ?? interval ?? []).map((bound) => rounded(bound)).join(' to ');
  if (oddsRatio === undefined) return [...cells, range];
  return column === null ? cells : [...cells, rounded(oddsRatio), range];
}

function rowsOf(term: Coefficient, before: Coefficient | undefined): readonly (readonly string[])[] {
  const name = term.column ?? '(intercept)';
  if (term.level === undefined) return [[name, ...cellsOf(term)]];
  const row = [indent + (term.level ?? '(missing)'), ...cellsOf(term)];
  return before?.column === term.column ? [row] : [[name], row];
}

export function regressionSection(
  { family, status, clusters, coefficients }: PooledRegression,
  { rows, columns: [label] }: Cohort,
): Section {
  const isLinear = family === 'linear';
  const heading = {
    title: isLinear
      ? `Linear regression of ${label?.name}`
      : `Logistic regression of ${label?.name} = ${label?.categories?.[1]?.name}`,
    cautions: cautions[status],
  };
  if (coefficients.length === 0) return { ...heading, notes: [] };
  return {
    ...heading,
    table: [
      ['Term', 'Coefficient', 'SE', ...(isLinear ? ['95 % CI'] : ['Odds ratio', '95 % CI of OR'])],
      ...coefficients.flatMap((term, at) => rowsOf(term, coefficients[at - 1])),
    ],
    notes: [
      `Fitted to all ${whole(rows)} rows, independently of the trained model, without a penalty or a term for the site. Coefficients are per unit of their column.`,
      ...(coefficients.some(({ level }) => level === null)
        ? ["Missing values have an indicator, and a missing number counts as its column's mean."]
        : []),
      ...new Set(coefficients.flatMap(({ omitted }) => omissions[omitted ?? ''] ?? [])),
      `Standard errors (SE) ${clusters === undefined ? 'assume independent rows' : `are cluster-robust, for ${whole(clusters)} patients`}.`,
    ],
  };
}
