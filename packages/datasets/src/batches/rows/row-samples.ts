/**
 * Samples that are rows, of whatever files: which are held out, which come next, and batches to evaluate on. A row that
 * no step could use is left out, as long as there are few of them.
 */

import { type DataSettings, dataDefaults, EngineError } from '@murmuration/base';
import { DataError } from '../../errors.ts';
import {
  createRowSampler,
  type RowSplit,
  splitByLabels,
  splitByPatients,
  splitRows,
} from '../../sampling/rows.ts';
import type { UnitCount } from '../../split/count-units.ts';
import { createInput, type Inputs } from '../inputs.ts';
import type { EvaluationBatch, EvaluationRequest, RunData, SkippedSamples } from '../samples.ts';
import { largestGroupOf, type UnitData } from '../unit-samples.ts';
import { type Column, closeAll, type Rows, readRow } from './column.ts';
import { digestOfRows } from './row-digest.ts';
import { countOf, type RowMarks } from './row-marks.ts';
import { type RowUnits, sampleUnits, splitByUnits } from './row-units.ts';

interface TrainingRows extends Rows {
  readonly split: RowSplit & Partial<Pick<RowUnits, 'rowMarks'>>;
  readonly units?: UnitData;
  readonly unitCount?: UnitCount;
}

function expectRow(columns: readonly Column[], row: number): void {
  for (const column of columns) column.expect?.(row);
}

const warningsOf = async ({ columns }: Rows): Promise<readonly string[]> =>
  (await columns.find((column) => column.warnings)?.warnings?.()) ?? [];

/** The first samples of a batch. */
const firstOf = (inputs: Inputs, count: number): Inputs =>
  Object.fromEntries(
    Object.entries(inputs).map(([name, { type, shape, data }]) => {
      const [rows = 1, ...sample] = shape;
      return [
        name,
        { type, shape: [count, ...sample], data: data.subarray(0, (data.length / rows) * count) },
      ];
    }),
  );

const rowBytesOf = (columns: readonly Column[]): number =>
  columns.reduce((sum, column) => sum + column.rowBytes, 0);

/** So many whole rows, but at least one. */
const rowsWithin = (bytesMax: number | undefined, columns: readonly Column[]): number =>
  bytesMax === undefined ? Number.POSITIVE_INFINITY : Math.max(1, Math.floor(bytesMax / rowBytesOf(columns)));

interface RowsInit extends DataSettings {
  readonly paths: readonly string[];
  readonly splitSeed: string;
  readonly batch: number;
  /** Share of the rows that may be bad; 1 % by default. */
  readonly badRowsMax?: number | undefined;
  /** Hears of rows to train on that are left out. */
  readonly onSkipped?: ((skipped: SkippedSamples) => void) | undefined;
  /** A column for each input of the graph, all of as many rows. It reports the rows that it leaves out. */
  readonly open: (
    paths: readonly string[],
    onSkipped: RowsInit['onSkipped'],
    /** Present for files that are only evaluated on. */
    request?: EvaluationRequest,
  ) => readonly Column[] | Promise<readonly Column[]>;
  /** Each row's label, where a split by row is stratified. */
  readonly labelsOf?: (columns: readonly Column[]) => { get(row: number): number } | undefined;
  /** Each row's patient, where some have several rows. */
  readonly patientsOf?: (columns: readonly Column[]) => BigUint64Array | undefined;
  /** The same for confidence intervals, also where the rows are not split by it. */
  readonly groupsOf?: (columns: readonly Column[]) => BigUint64Array | undefined;
  /** That of the guarantee, for the report. */
  readonly unit?: string | undefined;
  /** Whose the rows are, where they are wanted by units: then any number of them may be bad. */
  readonly marksOf?:
    | ((columns: readonly Column[], paths: readonly string[]) => Promise<RowMarks>)
    | undefined;
}

/**
 * Samples that are rows, from whatever `open` makes columns of. A tenth of the rows, chosen by the split's seed, is
 * held out. Throws `EngineError` `too-little-data`, `bad-samples` where more than a share of `badRowsMax` is bad, and
 * what `open` and the columns throw.
 */
export async function readRowData(init: RowsInit): Promise<RunData> {
  const { paths, splitSeed, batch, onSkipped, marksOf, unit } = init;
  const badRowsMax = marksOf ? 1 : (init.badRowsMax ?? dataDefaults.badRowsMax);

  const badMaxOf = (count: number): number => Math.floor(badRowsMax * count);

  function tooManyBad(count: number, problem: string): EngineError {
    const share = `${Number((100 * badRowsMax).toPrecision(3))}%`;
    return new EngineError(
      `More than ${share} of the ${count} rows are invalid. Example: ${problem.replace(/\.$/, '')}. ` +
        'Fix the rows, or raise the limit with `murmur start --bad-rows`.',
      { code: 'bad-samples', rows: count, badMax: badMaxOf(count) },
    );
  }

  async function open(
    from: readonly string[],
    skip: RowsInit['onSkipped'],
    request?: EvaluationRequest,
  ): Promise<Rows> {
    const columns = await init.open(from, skip, request);
    return { columns, count: columns[0]?.rows ?? 0, bad: new Set() };
  }

  function splitOf({ columns, count }: Rows, from: readonly string[]): RowSplit {
    try {
      const patients = init.patientsOf?.(columns);
      if (patients) return splitByPatients(patients, splitSeed);
      const labels = init.labelsOf?.(columns);
      return labels ? splitByLabels(count, (row) => labels.get(row), splitSeed) : splitRows(count, splitSeed);
    } catch (error) {
      if (!(error instanceof DataError)) throw error;
      throw new EngineError(
        `Cannot use ${from.join(', ')}: ${error.message}`,
        { code: 'too-little-data', rows: count },
        { cause: error },
      );
    }
  }

  /** Each unit on one side as a whole, where they are wanted. */
  async function unitsOf(
    { columns, count, bad }: Rows,
    from: readonly string[],
  ): Promise<(RowUnits & { readonly count: UnitCount }) | undefined> {
    if (!marksOf) return undefined;
    const marks = await marksOf(columns, from);
    for (const { row } of marks.bad) bad.add(row);
    const [first] = marks.bad;
    if (first) onSkipped?.({ count: bad.size, first: first.problem });
    // Which rows a scan reaches depends on the other rows, so those that it found stay in their units.
    const units = splitByUnits(marks, { seed: splitSeed, bad: new Set(marks.bad.map(({ row }) => row)) });
    if (units.training > 0 && units.heldOut > 0 && bad.size < count)
      return { ...units, count: countOf(marks) };
    throw new EngineError(
      `Cannot make a validation split of ${from.join(', ')}: there are ${units.marks.length} privacy units ` +
        `to train on and ${units.heldOut} validation rows. ` +
        'About one unit in 10 is used for validation. Add more units.' +
        (bad.size > 0
          ? ` ${bad.size} of ${count} rows were skipped${first ? `: ${first.problem}` : '.'}`
          : ''),
      { code: 'too-little-data', rows: count },
    );
  }

  /** Finds the bad rows before they are trained on, as far as the columns look. */
  async function scan({ columns, count, bad }: Rows): Promise<void> {
    let first: string | undefined;
    for (const column of columns)
      for (const { row, problem } of (await column.scan?.(badMaxOf(count))) ?? []) {
        first ??= problem;
        bad.add(row);
        if (bad.size > badMaxOf(count)) throw tooManyBad(count, first);
      }
    if (first !== undefined) onSkipped?.({ count: bad.size, first });
  }

  async function openForTraining(): Promise<TrainingRows> {
    const opened = await open(paths, onSkipped);
    try {
      const byRows = marksOf ? undefined : splitOf(opened, paths);
      await scan(opened);
      const units = await unitsOf(opened, paths);
      const split = units ?? byRows ?? splitOf(opened, paths);
      return {
        ...opened,
        split,
        ...(units && { units: sampleUnits(opened, units), unitCount: units.count }),
      };
    } catch (error) {
      closeAll(opened.columns);
      throw error;
    }
  }

  const rows = paths.length > 0 ? await openForTraining() : undefined;

  /** Rows 0 … count − 1 of an order, in batches of whole rows; the last one may be smaller. */
  async function* batchesOf(
    { columns, count }: Rows,
    among: number,
    rowOf: (index: number) => number,
    request: Pick<EvaluationRequest, 'batch' | 'bytesMax' | 'onSkipped'>,
    unitMarks?: BigUint64Array,
  ): AsyncGenerator<EvaluationBatch> {
    const { batch: size, bytesMax, onSkipped: skip } = request;
    const rowBytes = rowBytesOf(columns);
    const end = Math.min(among, rowsWithin(bytesMax, columns));
    let skipped: SkippedSamples | undefined;
    let expected = 0;
    const groupOfRow = init.groupsOf?.(columns);
    for (let index = 0; index < end;) {
      while (expected < Math.min(end, index + 2 * size)) expectRow(columns, rowOf(expected++));
      const length = Math.min(size, end - index);
      const inputs = Object.fromEntries(
        columns.map(({ input, type, sample }) => [input, createInput(type, [length, ...sample])]),
      );
      const groups: (bigint | undefined)[] = [];
      let filled = 0;
      while (filled < length && index < end) {
        const row = rowOf(index++);
        const problem = await readRow(columns, row, inputs, filled);
        if (problem === undefined) {
          groups[filled++] = unitMarks?.[index - 1] ?? groupOfRow?.[row];
          continue;
        }
        skipped = { count: (skipped?.count ?? 0) + 1, first: skipped?.first ?? problem };
        if (skipped.count > badMaxOf(count)) throw tooManyBad(count, skipped.first);
        skip?.(skipped);
      }
      if (filled > 0)
        yield {
          inputs: filled < length ? firstOf(inputs, filled) : inputs,
          weight: filled,
          bytes: filled * rowBytes,
          ...((unitMarks ?? groupOfRow) && { groups }),
        };
    }
  }

  async function batchesFrom(
    from: Rows & Partial<TrainingRows>,
    data: readonly string[],
    request: EvaluationRequest,
  ): Promise<AsyncGenerator<EvaluationBatch>> {
    if (request.part === 'all') {
      // Rows may be sorted, as pictures are by their classes: a part has some from everywhere.
      const measured = Math.min(from.count, rowsWithin(request.bytesMax, from.columns));
      return batchesOf(from, measured, (index) => Math.floor((index * from.count) / measured), request);
    }
    const { heldOut, rowOf } = from.split ?? (await unitsOf(from, data)) ?? splitOf(from, data);
    return batchesOf(from, heldOut, rowOf, request);
  }

  async function* batchesOnce(
    others: readonly string[],
    request: EvaluationRequest,
  ): AsyncGenerator<EvaluationBatch> {
    const from = await open(others, request.onSkipped, request);
    try {
      const warnings = request.onRemarks ? await warningsOf(from) : [];
      if (warnings.length > 0) request.onRemarks?.({ warnings });
      yield* await batchesFrom(from, others, request);
    } finally {
      closeAll(from.columns);
    }
  }

  const warnings = rows ? await warningsOf(rows) : [];
  const truncated = rows?.columns.find((column) => column.truncated)?.truncated;
  const classOrder = rows?.columns.find((column) => column.classOrder)?.classOrder;
  const patients = rows?.columns[0]?.patients;
  const units = rows?.units && { ...rows.units, largestGroup: largestGroupOf(unit, rows.unitCount) };

  return {
    ...(units && { units: () => units }),
    ...(rows && { digest: () => digestOfRows(rows) }),
    samples: rows && {
      count: rows.count,
      classes: rows.columns.find(({ classes }) => classes)?.classes,
      ...(warnings.length > 0 && { warnings }),
      ...(truncated && { truncated }),
      ...(classOrder && { classOrder }),
      ...(patients && { patients: { column: patients.column, count: patients.count } }),
      ...(unit !== undefined && rows.unitCount && { unitCount: { unit, ...rows.unitCount } }),
    },
    sampleShapes: rows && Object.fromEntries(rows.columns.map(({ input, sample }) => [input, sample])),
    source({ seed, position }) {
      if (!rows) throw new EngineError('Cannot train: this peer has no training data.', { code: 'no-data' });
      const { columns, split, bad } = rows;
      const sampler = createRowSampler(split, { seed, position });
      const coming = createRowSampler(split, { seed, position });

      function expectRows(end: number): void {
        while (coming.position < end) {
          const row = coming.next();
          if (!bad.has(row)) expectRow(columns, row);
        }
      }

      /** Takes the next row that is not bad; what was not scanned shows only here what it is. */
      async function fillPlace(target: Inputs, place: number): Promise<void> {
        let last = '';
        // The rest of one pass and all of the next have each row at least once.
        for (let tries = 0; tries < 2 * split.training; tries++) {
          const row = sampler.next();
          if (bad.has(row)) continue;
          const problem = await readRow(columns, row, target, place);
          if (problem === undefined) return;
          bad.add(row);
          last = problem;
          onSkipped?.({ count: bad.size, first: problem });
        }
        throw new EngineError(
          `Nothing to train on in ${paths.join(', ')}: ` +
            `none of the ${rows?.count} rows is usable${last ? ` (${last})` : ''}. Fix the rows.`,
          { code: 'bad-samples', rows: rows?.count },
        );
      }

      return {
        get position() {
          return sampler.position;
        },
        async fill(target) {
          // While a step works with this batch, slow columns read the next one.
          expectRows(sampler.position + 2 * batch);
          for (let place = 0; place < batch; place++) await fillPlace(target, place);
        },
      };
    },
    side(part, size) {
      if (!rows) throw new EngineError('Cannot train: this peer has no training data.', { code: 'no-data' });
      const { heldOut, training, rowOf, rowMarks } = rows.split;
      const [first, count] = part === 'training' ? [heldOut, training] : [0, heldOut];
      const request = { batch: size, bytesMax: undefined };
      return batchesOf(rows, count, (index) => rowOf(first + index), request, rowMarks?.().subarray(first));
    },
    async batches(request) {
      if (request.data) return batchesOnce(request.data, request);
      if (!rows) throw new EngineError('Cannot evaluate: this peer has no data.', { code: 'no-data' });
      return batchesFrom(rows, paths, request);
    },
  };
}
