import type { Interval } from '@murmuration/base/metrics';
import type { SummedMetrics } from '@murmuration/engine';
import { countsInWords } from '../eval/cohort-table.ts';
import { shownPatientsMin } from '../eval/defaults.ts';
import type { Markup } from '../eval/html.ts';

export type Row = readonly string[];

export interface Effect {
  readonly estimate: number;
  readonly interval: Interval;
}

/** A part of the results as the terminal and the report both show it, with small counts suppressed. */
export interface Section {
  readonly title: string;
  /** It belongs to the section before it. */
  readonly isPart?: boolean;
  readonly lead?: string;
  readonly cautions?: readonly string[];
  readonly figure?: Markup;
  /** The header comes first, and rows may be shorter. A row whose name starts with `indent` is a level of the column above it. */
  readonly table?: readonly Row[];
  /** For each row below the header. A ratio's effect is its logarithm. */
  readonly forest?: { readonly isRatio: boolean; readonly effects: readonly (Effect | undefined)[] };
  readonly metrics?: Omit<SummedMetrics, 'loss'> & { readonly loss?: number | null };
  readonly notes: readonly string[];
}

export const indent = '  ';

export const rounded = (value: number, digits = 4): string =>
  value !== 0 && (Math.abs(value) < 1e-3 || Math.abs(value) >= 1e7)
    ? value.toExponential(2)
    : value.toLocaleString('en', { maximumSignificantDigits: digits, useGrouping: 'min2' });

export const pInWords = (p: number | undefined): string =>
  p === undefined ? '' : p < 0.001 ? '<0.001' : p.toFixed(3);

export const sentences = (...texts: readonly unknown[]): readonly string[] =>
  texts.filter((text) => typeof text === 'string');

/** `rowsMin` are the rows of the fewest patients that may be shown. */
export const isSmall = (count: number, rowsMin: number): boolean => count > 0 && count < rowsMin;

export const sharesInWords = (counts: readonly number[], rowsMin: number): Row =>
  countsInWords(counts, rowsMin / shownPatientsMin);

export const levelInWords = ({
  name,
  includesRare,
  merged,
}: {
  readonly name: string | null;
  readonly includesRare?: true;
  readonly merged?: readonly string[];
}): string => (merged?.join(' + ') ?? name ?? '(missing)') + (includesRare ? ' †' : '');

export const rareNote = '† With rare levels, or a few missing values.';
