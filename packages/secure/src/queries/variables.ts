import type { SettingsOf } from '@murmuration/base';
import type { Scaling } from '@murmuration/base/internal';
import { sumClip } from './defaults.ts';
import { within } from './fixed-point.ts';

export type Table = SettingsOf<'table'>;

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
}

export const scaled = (value: number, { center, scale }: Scaling): number =>
  within(sumClip, (value - center) / scale);
