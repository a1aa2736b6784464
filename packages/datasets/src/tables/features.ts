import type { SettingsOf, TextSettings } from '@murmuration/base';
import { ColumnSummary } from './column-summary.ts';
import { type Encoding, type EncodingContext, encodingOf } from './encodings.ts';

/** What reads a run's columns, without its label, in the order of the schema. */
export interface Features {
  /** As this site's files have them. */
  readonly names: readonly string[];
  readonly encodings: readonly Encoding[];
  readonly summaries: readonly ColumnSummary[];
}

export const featuresOf = (
  { columns, reading }: SettingsOf<'table'>,
  options: TextSettings & EncodingContext,
): Features => ({
  names: columns.map(({ name, type }) => (type === 'text' && options.field) || name),
  encodings: columns.map((column) => encodingOf(column, { ...options, reading })),
  summaries: columns.map((column) => new ColumnSummary(column, reading)),
});
