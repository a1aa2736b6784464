/** The terms of a regression. They follow from the settings and the cohort's sum, which every site has. */
import { taskKindOf } from '@murmuration/base';
import type { Cohort, CohortColumn } from './cohort.ts';
import { sumOver } from './fixed-point.ts';
import { type Coding, cellMinOf, type Table } from './variables.ts';

export interface Term {
  /** `null` for the intercept. */
  readonly column: string | null;
  /** The category, or `null` for the indicator of a missing value. Absent for a number. */
  readonly level?: string | null;
  /** Why it has no estimate. A `rare` level has too few patients, who count as `mergedWith`, or else as the reference. */
  readonly omitted?: 'reference' | 'rare' | 'constant' | 'collinear' | 'separation';
  /** It is `rare` only together with other terms or analyses. */
  readonly inCombination?: true;
  /** Of a `rare` level that is ordered: the neighbor whose term includes it. */
  readonly mergedWith?: string;
}

export interface CodedTerm extends Term {
  readonly coding?: Coding;
}

export interface Covariate {
  readonly variable: number;
  readonly reference?: string;
}

export type Family = 'linear' | 'logistic' | 'cox';

export function familyOf(data: Table): Family | undefined {
  if (data.survival) return data.study && 'cox';
  const kind = taskKindOf(data);
  if (kind === 'table-regression') return 'linear';
  return kind === 'table-classifier' && 'classes' in data.label && data.label.classes.length === 2
    ? 'logistic'
    : undefined;
}

/** With the intercept, if every level occurs and every column has missing values. */
export const possibleTermsOf = ({ columns }: Pick<Table, 'columns'>): number =>
  columns.reduce((sum, column) => sum + (column.type === 'category' ? column.categories.length : 2), 1);

export const codingsOf = (terms: readonly CodedTerm[]): readonly Coding[] =>
  terms.map(({ coding }) => coding).filter((coding) => coding !== undefined);

export const allCovariatesOf = ({ columns }: Table): readonly Covariate[] =>
  columns.filter(({ type }) => type !== 'text').map((_, at) => ({ variable: at + 1 }));

function numberTerm(data: Table, { columns, rows }: Cohort, at: number): CodedTerm {
  const { name: column, numbers, categories, missing } = columns[at] as CohortColumn;
  if (!numbers?.std) return { column, omitted: 'constant' };
  const counts = categories?.map(({ count }) => count) ?? [rows - missing];
  return Math.min(...counts) < cellMinOf(data) || numbers.nearlyConstant
    ? { column, omitted: 'rare' }
    : { column, coding: [at, numbers.mean, numbers.std] };
}

export const orderOf = ({ study }: Table, column: string | null): readonly string[] =>
  study?.ordered?.find((each) => each.column === column)?.levels ?? [];

/**
 * The level whose term includes each ordered level. A rare one joins the next higher, and the highest join the one below.
 * The reference plays no part, so that analyses of the same rows have the same groups.
 */
function hostsOf(
  data: Table,
  column: string,
  categories: NonNullable<CohortColumn['categories']>,
): ReadonlyMap<string, string> {
  const [order, hosts] = [orderOf(data, column), new Map<string, string>()];
  let count = 0;
  for (const [at, level] of order.entries()) {
    count += categories.find(({ name }) => name === level)?.count ?? 0;
    if (count < cellMinOf(data)) continue;
    for (const each of order.slice(hosts.size, at + 1)) hosts.set(each, level);
    count = 0;
  }
  const highest = order[hosts.size - 1];
  if (highest) for (const each of order.slice(hosts.size)) hosts.set(each, highest);
  return hosts;
}

function termsOfColumn(
  data: Table,
  cohort: Cohort,
  { variable, reference }: Covariate,
): readonly CodedTerm[] {
  const { name: column, missing, categories, numbers } = cohort.columns[variable] as CohortColumn;
  const indicator = (level: string | null, index: Coding[1], count: number): CodedTerm =>
    Math.min(count, cohort.rows - count) < cellMinOf(data)
      ? { column, level, omitted: 'rare' }
      : { column, level, coding: [variable, index] };
  const ofMissing = missing > 0 && missing < cohort.rows ? [indicator(null, null, missing)] : [];
  if (numbers || !categories) return [numberTerm(data, cohort, variable), ...ofMissing];
  const hosts = hostsOf(data, column, categories);
  const hostOf = (name: string): string => hosts.get(name) ?? name;
  const groups = Map.groupBy(categories.entries(), ([, { name }]) => hostOf(name));
  const countOf = (name: string): number => sumOver(groups.get(name) ?? [], ([, { count }]) => count);
  const common = categories.filter(({ name }) => countOf(name) >= cellMinOf(data));
  const chosen = common.find(({ name }) => reference && name === hostOf(reference)) ?? common[0];
  const levels = categories.map(({ name }, index): CodedTerm => {
    const indices = groups.get(name)?.map(([at]) => at);
    if (!indices) return { column, level: name, omitted: 'rare', mergedWith: hostOf(name) };
    if (name === chosen?.name) return { column, level: name, omitted: 'reference' };
    return indicator(name, indices.length > 1 ? indices : index, countOf(name));
  });
  return [...levels, ...ofMissing];
}

/** Without the intercept. */
export const termsOf = (
  data: Table,
  cohort: Cohort,
  covariates: readonly Covariate[] = allCovariatesOf(data),
): readonly CodedTerm[] => covariates.flatMap((covariate) => termsOfColumn(data, cohort, covariate));

/** The term as 0 or 1, if it has two values. */
export function indicatorOf({ columns }: Cohort, coding: Coding): Coding | undefined {
  if (coding.length === 2) return coding;
  const lower = columns[coding[0]]?.categories?.[0];
  return lower && [coding[0], Number(lower.name), 1, coding[3] ?? Number(lower.name)];
}

/** `undefined` if the label is constant, or one of its two values is rare. Nobody needs to be censored. */
export function outcomeOf(data: Table, cohort: Cohort): Coding | undefined {
  const [label] = cohort.columns;
  if (label?.numbers) return numberTerm(data, cohort, 0).coding;
  const needed = data.survival ? label?.categories?.slice(1, 2) : label?.categories;
  return needed?.every(({ count }) => count >= cellMinOf(data)) ? [0, 1] : undefined;
}

/** Whether the terms are those of one category or flag. Their regression is then only its cross table with the outcome. */
export const isCrossTable = (cohort: Cohort, codings: readonly Coding[]): boolean =>
  codings.every((coding) => coding[0] === codings[0]?.[0] && indicatorOf(cohort, coding));
