/** The terms of the regression. They follow from the settings and the cohort's sum, which every site has. */
import { taskKindOf } from '@murmuration/base/internal';
import type { Cohort, CohortColumn } from './cohort.ts';
import { levelRowsMin } from './defaults.ts';
import { type Table, type Variable, variablesOf } from './variables.ts';

/** An indicator of a category or, with `null`, of a missing value; or a standardized number, which is 0 where it is missing. */
export type Coding =
  | readonly [variable: number, level: number | null]
  | readonly [variable: number, mean: number, std: number];

export interface Term {
  /** `null` for the intercept. */
  readonly column: string | null;
  /** The category, or `null` for the indicator of a missing value. Absent for a number. */
  readonly level?: string | null;
  /** Why it has no estimate. A `rare` level has fewer than 5 rows, which count as the reference or the mean. */
  readonly omitted?: 'reference' | 'rare' | 'constant' | 'collinear' | 'separation';
}

export interface CodedTerm extends Term {
  readonly coding?: Coding;
}

export function familyOf(data: Table): 'linear' | 'logistic' | undefined {
  const kind = taskKindOf(data);
  if (kind === 'table-regression') return 'linear';
  return kind === 'table-classifier' && 'classes' in data.label && data.label.classes.length === 2
    ? 'logistic'
    : undefined;
}

/** With the intercept, if every level occurs and every column has missing values. */
export const possibleTermsOf = ({ columns }: Table): number =>
  columns.reduce((sum, column) => sum + (column.type === 'category' ? column.categories.length : 2), 1);

function numberTerm(summary: CohortColumn, at: number, rows: number): CodedTerm {
  const { name: column, numbers, categories, missing } = summary;
  if (!numbers?.std) return { column, omitted: 'constant' };
  const counts = categories?.map(({ count }) => count) ?? [rows - missing];
  return Math.min(...counts) < levelRowsMin || numbers.nearlyConstant
    ? { column, omitted: 'rare' }
    : { column, coding: [at, numbers.mean, numbers.std] };
}

function termsOfColumn(
  variable: Variable,
  summary: CohortColumn,
  at: number,
  rows: number,
): readonly CodedTerm[] {
  const { name: column, missing, categories = [] } = summary;
  const indicator = (level: string | null, index: number | null, count: number): CodedTerm =>
    Math.min(count, rows - count) < levelRowsMin
      ? { column, level, omitted: 'rare' }
      : { column, level, coding: [at, index] };
  const ofMissing = missing > 0 && missing < rows ? [indicator(null, null, missing)] : [];
  if ('scale' in variable) return [numberTerm(summary, at, rows), ...ofMissing];
  const reference = categories.findIndex(({ count }) => count >= levelRowsMin);
  const levels = categories.map(
    ({ name, count }, index): CodedTerm =>
      index === reference ? { column, level: name, omitted: 'reference' } : indicator(name, index, count),
  );
  return [...levels, ...ofMissing];
}

/** Without the intercept. */
export const termsOf = (data: Table, { columns, rows }: Cohort): readonly CodedTerm[] =>
  variablesOf(data).flatMap((variable, at) =>
    at === 0 ? [] : termsOfColumn(variable, columns[at] as CohortColumn, at, rows),
  );

/** `undefined` if the label is constant, or one of its two values is rare. */
export function outcomeOf({ columns: [label], rows }: Cohort): Coding | undefined {
  if (label?.numbers) return numberTerm(label, 0, rows).coding;
  return label?.categories?.every(({ count }) => count >= levelRowsMin) ? [0, 1] : undefined;
}
