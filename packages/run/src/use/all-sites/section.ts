import type { AllSitesResults } from './results.ts';

/** A part of the results as the terminal and the report both show it, with small counts suppressed. */
export interface Section {
  readonly title: string;
  readonly cautions?: readonly string[];
  /** The header comes first, and rows may be shorter. A row whose name starts with `indent` is a level of the column above it. */
  readonly table?: readonly (readonly string[])[];
  readonly metrics?: AllSitesResults['metrics'];
  readonly notes: readonly string[];
}

export const indent = '  ';

export const whole = (count: number): string => count.toLocaleString('en');

export const rounded = (value: number, digits = 4): string =>
  value !== 0 && (Math.abs(value) < 1e-3 || Math.abs(value) >= 1e7)
    ? value.toExponential(2)
    : value.toLocaleString('en', { maximumSignificantDigits: digits, useGrouping: 'min2' });
