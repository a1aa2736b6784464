import type { SettingsOf } from '@murmuration/base';
import { byteTokenizer } from '@murmuration/tokenizer';
import type { SamplesReport } from '../batches/reports.ts';
import { countOf } from '../batches/rows/row-marks.ts';
import type { SkippedSamples } from '../batches/samples.ts';
import type { ColumnReport } from './column-summary.ts';
import { encodeTable, type TableOptions } from './encode-table.ts';
import { remarksOn } from './table-samples.ts';

export interface TableReport extends SamplesReport {
  readonly skipped?: SkippedSamples;
  /** Of a numeric label, and of the schema's columns. */
  readonly summaries: readonly ColumnReport[];
}

/** What a peer would train on. Text is read as bytes. Throws as `encodeTable`. */
export async function reportTable(
  paths: readonly string[],
  schema: SettingsOf<'table'>,
  options: TableOptions,
): Promise<TableReport> {
  const { unit } = options;
  const table = await encodeTable(paths, schema, {
    ...options,
    tokenizer: byteTokenizer,
  });
  const { rows, columns, skipped, marks, summaries } = table;
  return {
    count: rows,
    summaries,
    ...remarksOn(table),
    classes: columns.find(({ classes }) => classes)?.classes,
    ...(skipped && { skipped }),
    ...(unit !== undefined && marks && { unitCount: { unit, ...countOf(marks) } }),
  };
}
