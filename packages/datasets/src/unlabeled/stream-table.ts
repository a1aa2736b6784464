/** The rows of tables to predict, encoded as for training. Memory holds one piece of a file. */
import { namesInWords, type SettingsOf, textColumnOf } from '@murmuration/base';
import type { Cells } from '@murmuration/documents';
import { TakerFailed } from '@murmuration/documents';
import { predictionBatch } from '../defaults.ts';
import { namesTotals } from '../tables/column-names.ts';
import { ColumnSummary, checkScales } from '../tables/column-summary.ts';
import { columnsOf, type TableOptions } from '../tables/encode-table.ts';
import { featuresOf } from '../tables/features.ts';
import {
  type Notation,
  type RowTaker,
  readRows,
  type TableHeader,
  tableFilesIn,
} from '../tables/read-rows.ts';
import { type BatchTaker, readBatch, type UnlabeledBatch, type UnlabeledRow } from './batch.ts';
import { type IdentifierChoice, type RowIdentifiers, rowIdentifiersOf } from './row-identifiers.ts';

interface WaitingRow {
  readonly cells: Cells;
  readonly number: number;
  readonly problem?: string | undefined;
}

type StreamOptions = TableOptions & Pick<IdentifierChoice, 'ids'>;

/** Resolves with warnings about the columns. Throws `EngineError` `bad-data-path`, `bad-samples`, and what `take` throws. */
export function streamTable(
  paths: readonly string[],
  schema: SettingsOf<'table'>,
  options: StreamOptions,
  take: BatchTaker,
): Promise<readonly string[]> {
  let isFirst = true;
  return readTable(paths, schema, options, async (batch, summaries) => {
    // No prediction precedes the refusal. Only the whole table decides, since its rows may be sorted.
    if (isFirst && ColumnSummary.otherScales(summaries, options.confirmScale).length > 0)
      await readTable(paths, schema, options, async () => undefined);
    isFirst = false;
    await take(batch);
  });
}

async function readTable(
  paths: readonly string[],
  schema: SettingsOf<'table'>,
  options: StreamOptions,
  take: (batch: UnlabeledBatch, summaries: readonly ColumnSummary[]) => Promise<void>,
): Promise<readonly string[]> {
  const { ids, unit } = options;
  const { reading, patient } = schema;
  const { names, encodings, summaries } = featuresOf(schema, options);
  const size = textColumnOf(schema) ? predictionBatch.samples : predictionBatch.tableRows;
  const columns = columnsOf(
    encodings.flatMap(({ parts }) => parts),
    size,
  );
  let identifiers: RowIdentifiers | undefined;

  function takerOf(header: TableHeader, headerNumber: number): RowTaker {
    identifiers ??= rowIdentifiersOf(header, {
      ids,
      used: [schema.label.name, ...names],
      known: [patient, unit].filter((name) => name !== undefined),
      needsSource: tableFilesIn(paths).some((file) => file.toString() !== header.source),
    });
    const [idNames, idsOf] = [identifiers.names, identifiers.in(header)];
    const positions = names.map(header.indexOf);
    const waiting: WaitingRow[] = [];
    let last = headerNumber;

    function add(row: WaitingRow): void {
      // The rows that the reader passes over keep their places, so that the output lines up with the input.
      while (++last < row.number)
        waiting.push({ cells: [], number: last, problem: 'it is empty, or a header' });
      waiting.push(row);
    }

    /** Returns what is wrong with the cells. */
    function encode(cells: Cells, place: number): Record<'invalid' | 'clipped', string> {
      const clipped: string[] = [];
      const invalid: string[] = [];
      for (const [index, encoding] of encodings.entries()) {
        const at = positions[index] as number;
        const cell = cells[at] ?? '';
        const notation = header.notations[at] as Notation;
        const isValid = encoding.set(place, cell, notation);
        const bound = isValid || reading ? summaries[index]?.add(cell, notation) : undefined;
        if (bound !== undefined)
          clipped.push(
            `column ${JSON.stringify(names[index])} has ${cell}, clipped to ${Number(bound.toPrecision(6))}`,
          );
        if (!isValid)
          invalid.push(
            `column ${JSON.stringify(names[index])} has ${namesInWords([String(cell)])}, expected ${encoding.expected}`,
          );
      }
      return { invalid: invalid.join('; '), clipped: clipped.join('; ') };
    }

    function rowOf({ cells, number, problem }: WaitingRow, place: number): UnlabeledRow {
      const ids = idsOf(cells, number);
      const failed = (reason: string): UnlabeledRow => ({
        ids,
        problem: `${header.source}, row ${number}: ${reason}`,
      });
      if (problem) return failed(problem);
      if (
        namesTotals(cells[0]) &&
        !encodings[positions.indexOf(0)]?.set(place, cells[0] ?? '', header.notations[0] as Notation)
      )
        return failed('it is a row of totals');
      const { invalid, clipped } = encode(cells, place);
      const missing = names.filter((_, index) => Number.isNaN(encodings[index]?.values?.get(place)));
      if (positions.every((at) => (cells[at] ?? '') === ''))
        return { ids, missing, caveat: "all of the model's columns are empty" };
      if (invalid && !reading) return failed(invalid);
      const caveats = [
        clipped,
        invalid && `read as missing: ${invalid}`,
        missing.length === names.length && "none of the model's columns has a value",
      ].filter(Boolean);
      return { ids, missing, caveat: caveats.join('; ') || undefined };
    }

    return {
      row: (cells, number) => add({ cells, number }),
      // The later cells may be in the wrong columns.
      malformed: (problem, number, cells) => add({ cells: cells.slice(0, 1), number, problem }),
      async drain() {
        while (waiting.length > 0) {
          const batch = await readBatch(columns, waiting.splice(0, size).map(rowOf));
          await take({ idNames, ...batch }, summaries).catch((cause: unknown) => {
            throw new TakerFailed('', { cause });
          });
        }
      },
    };
  }

  const warnings: string[] = [];
  const onWarning = (warning: string): void => void warnings.push(warning);
  await readRows(paths, { names: [...names, ...(ids ?? [])], needsAll: !ids, reading, onWarning }, takerOf);
  checkScales(summaries, paths, options.confirmScale);
  return [...warnings, ...ColumnSummary.warningsOf(summaries)];
}
