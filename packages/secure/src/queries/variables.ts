import { type Scaling, type SettingsOf, type StudySettings, usualCellMin } from '@murmuration/base';
import { sumClip } from './defaults.ts';
import { within } from './fixed-point.ts';

/** Runs of format 7 have no `study`. */
export type Table = SettingsOf<'table'> & { readonly study?: StudySettings | undefined };

export const cellMinOf = (data: Table | SettingsOf<'arrays'>): number =>
  (data.kind === 'table' && data.study?.cellMin) || usualCellMin;

export type Variable = { readonly name: string } & (Scaling | { readonly categories: readonly string[] });

/** The label, the columns other than text, and a survival model's duration. */
export const variablesOf = ({ label, columns, survival }: Table): readonly Variable[] => [
  'classes' in label ? { name: label.name, categories: label.classes } : label,
  ...columns.filter((column) => column.type !== 'text'),
  ...(survival ? [survival.duration] : []),
];

/** All of a site's rows. */
export interface SiteRows {
  readonly count: number;
  /** By the order of `variablesOf`: a number in its own unit, or a category's index. NaN if it is missing. */
  valueAt(variable: number, row: number): number;
  /** Each row's patient, where some have several rows. */
  readonly patients?: BigUint64Array | undefined;
  /** Whether an identifier repeats that the schema does not declare. */
  readonly hasUndeclaredPatients?: boolean;
  /** The rows of its files that are not among these. */
  readonly skipped?: Readonly<Record<'label' | 'duration' | 'invalid', number>>;
}

export const patientAt = ({ patients }: SiteRows, row: number): bigint | number => patients?.[row] ?? row;

export const byPatient = (rows: SiteRows, some: readonly number[]): readonly (readonly number[])[] => [
  ...Map.groupBy(some, (row) => patientAt(rows, row)).values(),
];

export const scaled = (value: number, { center, scale }: Scaling): number =>
  within(sumClip, (value - center) / scale);

/** The value is known, and within these limits. */
export interface Condition {
  readonly variable: number;
  readonly levels?: readonly number[];
  readonly min?: number;
  readonly max?: number;
}

export type Where = readonly Condition[];

export const meets = (rows: SiteRows, where: Where, row: number): boolean =>
  where.every(({ variable, levels, min = -Infinity, max = Infinity }) => {
    const value = rows.valueAt(variable, row);
    return value >= min && value <= max && (levels?.includes(value) ?? true);
  });

export const selected = (rows: SiteRows, where: Where = []): number[] =>
  [...Array(rows.count).keys()].filter((row) => meets(rows, where, row));

/**
 * An indicator of one or several categories or, with `null`, of a missing value; or a standardized number. A missing number counts as
 * `fill`, or else as the mean.
 */
export type Coding =
  | readonly [variable: number, level: number | readonly number[] | null]
  | readonly [variable: number, mean: number, std: number]
  | readonly [variable: number, mean: number, std: number, fill: number];

export function readerOf(data: Table, rows: SiteRows, coding: Coding): (row: number) => number {
  if (coding.length === 2) {
    const levels = [coding[1] ?? Number.NaN].flat();
    return (row) => Number(levels.includes(rows.valueAt(coding[0], row)));
  }
  const [variable, mean, std, fill = Number.NaN] = coding;
  const scaling = variablesOf(data)[variable] as Scaling;
  return (row) => {
    const value = rows.valueAt(variable, row);
    return (
      (scaling.center - mean + scaling.scale * scaled(Number.isNaN(value) ? fill : value, scaling)) / std || 0
    );
  };
}

/** The rows of each duration, the latest first, so that a risk set only grows. */
export function latestFirst(
  data: Table,
  rows: SiteRows,
  some: readonly number[],
): ReadonlyMap<number, readonly number[]> {
  const duration = variablesOf(data).length - 1;
  const timeAt = (row: number): number => rows.valueAt(duration, row);
  return Map.groupBy(
    some.toSorted((one, other) => timeAt(other) - timeAt(one)),
    timeAt,
  );
}
