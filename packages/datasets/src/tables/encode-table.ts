/** A table's rows as model inputs: its columns are found by name, encoded by the run's schema, and kept in memory. */

import { classNamesOf, type DataSettings, EngineError, type SettingsOf } from '@murmuration/base';
import {
  columnKeyOf,
  countNames,
  emptyLabelsInWords,
  isPatientName,
  listInWords,
  noUnitInWords,
  type Patients,
  readUnit,
} from '@murmuration/documents';
import type { Column } from '../batches/rows/column.ts';
import { countOf, type RowMarks } from '../batches/rows/row-marks.ts';
import type { RunData, SkippedSamples } from '../batches/samples.ts';
import { checkUnitIsPatient, unitFieldOf } from '../batches/unit-samples.ts';
import { tableCellsMax } from '../defaults.ts';
import { type Cell, isMissing } from './cells.ts';
import { isIndexName, namesTotals } from './column-names.ts';
import { type ColumnReport, ColumnSummary, checkScales } from './column-summary.ts';
import { type EncodingContext, type InputPart, numberReader, type RowValues } from './encodings.ts';
import { exactColumnsOf } from './exact-columns.ts';
import { featuresOf } from './features.ts';
import { dateWarnings, MissingDurations, repeatedPatientsInWords } from './follow-up.ts';
import { flagColumnsOf, listOfFlags } from './label-columns.ts';
import { durationEncodingOf, labelEncodingOf, listReader } from './label-encoding.ts';
import { leakWarnings } from './label-leaks.ts';
import { oneClassWarnings } from './outcome-warnings.ts';
import { PatientFinder } from './patients.ts';
import { type Notation, type RowTaker, readRows, type TableHeader } from './read-rows.ts';
import { RowHashes } from './row-hashes.ts';
import { RowProblems } from './row-problems.ts';

export interface TableOptions extends DataSettings, EncodingContext {
  /** The privacy unit. With it, any number of rows may be invalid. */
  readonly unit?: string | undefined;
  /** The rows are only evaluated on: they are not split, and no column is refused. */
  readonly isTestSet?: boolean;
  /** The column that identifies a patient, if the schema names none. It may be absent. */
  readonly patient?: string | undefined;
  readonly withExactRows?: boolean | undefined;
  /** Whether warnings and errors may be logged, and so must not quote invalid cells. */
  readonly hidesCells?: boolean;
}

export interface EncodedTable extends Pick<RunData, 'exactRows'> {
  readonly rows: number;
  /** One for each model input. */
  readonly columns: readonly Column[];
  /** The index of each row's class, or its scaled number. */
  readonly labels: RowValues | undefined;
  readonly skipped: SkippedSamples | undefined;
  /** Present with a privacy unit. */
  readonly marks: RowMarks | undefined;
  /** Present if the rows are split by a column that repeats. */
  readonly patients: Patients | undefined;
  /** Each row's patient or privacy unit, where some have several rows, however the rows are split. */
  readonly groups: BigUint64Array | undefined;
  /** Of the schema's columns, and of a numeric label. */
  readonly summaries: readonly ColumnReport[];
  readonly warnings: readonly string[];
}

/** Why a patient's rows may lie on both sides of the split. `units` counts what is split: rows, patients or privacy units. */
function splitWarnings(
  { patient }: SettingsOf<'table'>,
  found: Patients | undefined,
  units: number,
  unit?: string,
): readonly string[] {
  if (found && found.count < units)
    return [
      `Column ${JSON.stringify(found.column)} repeats, but the rows are not split by it, so validation results may be too good. ` +
        (unit === undefined
          ? 'A new run splits by patient.'
          : `If it identifies a patient, pass unit=${found.column} in --privacy.`),
    ];
  return !found && patient !== undefined && unit === undefined
    ? [
        `The patient column ${JSON.stringify(patient)} is missing or empty, so the validation split is by row. Add it if a patient has several rows.`,
      ]
    : [];
}

export function columnsOf(parts: readonly InputPart[], rows: number): readonly Column[] {
  return Array.from(
    Map.groupBy(parts, ({ input }) => input),
    ([input, own]): Column => {
      const { type, width, truncated } = own[0] as InputPart;
      const size = own.reduce((sum, part) => sum + (part.width ?? 1), 0);
      return {
        input,
        type,
        rows,
        sample: width === undefined ? [] : [size],
        truncated: truncated?.(rows),
        rowBytes: size * (type === 'int64' ? 8 : 4),
        read(row, target, start) {
          let at = start;
          for (const part of own) {
            part.write(row, target, at);
            at += part.width ?? 1;
          }
        },
      };
    },
  );
}

function withCounts(targets: Column, names: readonly string[]): Column {
  const classes = names.map((name, number) => ({ name, number, count: 0 }));
  const target = targets.type === 'int64' ? new BigInt64Array(1) : new Float32Array(names.length);
  for (let row = 0; row < targets.rows; row++) {
    void targets.read(row, target, 0);
    if (target instanceof Float32Array)
      for (const each of classes) each.count += target[each.number] as number;
    else (classes[Number(target[0])] as { count: number }).count++;
  }
  return { ...targets, classes };
}

/** As `yes/no` or `0 = alive, 1 = dead`. With a privacy unit, only a row's own cells may show that it is one of units. */
const listsClasses = (cell: Cell, classes: readonly string[]): boolean =>
  countNames(String(cell).split(/[/|,;=()[\]]/), classes) === classes.length;

/** Reads all rows. Throws `EngineError` `bad-data-path`, `bad-samples`, `bad-privacy`. */
export async function encodeTable(
  paths: readonly string[],
  schema: SettingsOf<'table'>,
  options: TableOptions = {},
): Promise<EncodedTable> {
  const { unit, isTestSet, hidesCells } = options;
  const { label, reading } = schema;
  const field = unit === undefined ? undefined : unitFieldOf(unit);
  const features = featuresOf(schema, options);
  const classes = classNamesOf(schema);
  const multiLabel = 'multiLabel' in label ? label.multiLabel : undefined;
  const flagColumns = multiLabel === 'columns' ? flagColumnsOf(classes ?? [], options.classMap) : [];
  const readList = listReader(classes ?? [], options.classMap, reading);
  const names = [flagColumns[0] ?? label.name, ...features.names];
  const encodings = [labelEncodingOf(label, options.classMap, reading), ...features.encodings];
  const summaries = ['scale' in label ? new ColumnSummary(label, reading) : undefined, ...features.summaries];
  const durationAt = names.length;
  if (schema.survival) {
    const { duration } = schema.survival;
    names.push(duration.name);
    encodings.push(durationEncodingOf(duration, reading));
    summaries.push(new ColumnSummary(duration, reading));
  }
  const exact = options.withExactRows ? exactColumnsOf(schema, encodings) : [];
  const readLabel = reading && 'scale' in label ? numberReader(label, reading) : undefined;
  const finder = new PatientFinder(schema.patient ?? options.patient, names);
  const warnings: string[] = [];
  const problems = new RowProblems(hidesCells);
  const durations = new MissingDurations();
  const hashes = new RowHashes();
  const owners: Cell[] = [];
  let [rows, emptyLabels, hasOwners] = [0, 0, false];

  function takerOf(header: TableHeader): RowTaker {
    const { source, notations } = header;
    const notePatient = finder.takerOf(header);
    const positions = names.map(header.indexOf);
    const ownerAt = unit === undefined ? -1 : header.indexOf(unit);
    const isIndex = header.names.map(isIndexName);
    const flagsAt = flagColumns.map(header.indexOf);
    let unitRows = 0;
    hasOwners ||= ownerAt >= 0;
    return {
      malformed: (problem, row) => problems.malformed({ source, row }, problem),
      row(cells, row) {
        // In a regression, the sum of the labels would pass as a label.
        if (!classes && !positions.includes(0) && namesTotals(cells[0]))
          return problems.malformed({ source, row }, 'it is a row of totals');
        const labelCell =
          flagsAt.length > 0
            ? listOfFlags(
                flagColumns,
                flagsAt.map((at) => cells[at] ?? ''),
              )
            : (cells[positions[0] as number] ?? '');
        if (typeof labelCell === 'object')
          return isMissing(labelCell.cell)
            ? problems.unlabeled({ source, row }, labelCell.column)
            : problems.invalid({ source, row }, [{ ...labelCell, expected: '1 or 0, or yes or no' }]);
        const invalid = [];
        for (const [index, encoding] of encodings.entries()) {
          const at = positions[index] as number;
          const cell = index === 0 ? labelCell : (cells[at] ?? '');
          if (index === durationAt) durations.add(encodings[0]?.values?.get(rows) === 1, isMissing(cell));
          if (encoding.set(rows, cell, notations[at] as Notation)) continue;
          if (index === 0 && (isMissing(cell) || Number.isNaN(readLabel?.(cell, notations[at] as Notation))))
            return problems.unlabeled({ source, row }, schema.label.name);
          if (index === 0 && classes) {
            const { indices, unknown } = readList(cell);
            const isList = !multiLabel && indices.length > 1 && unknown.length === 0;
            // A sheet has one row of units, so a second list is none.
            if (reading && field && listsClasses(cell, classes) && !(isList && unitRows++ > 0))
              return problems.malformed({ source, row }, 'it is a row of units or descriptions');
            if (isList)
              throw new EngineError(listInWords(`${source}, row ${row}`, cell), { code: 'bad-data-path' });
            for (const name of multiLabel ? unknown : [cell]) problems.unknownClass({ source, row }, name);
            return;
          }
          if (index === durationAt && isMissing(cell))
            return problems.unlabeled({ source, row }, names[index] as string, 'duration');
          // The cell counts as missing: skipping its row would select patients.
          if (reading && index > 0 && index < durationAt && !(at === 0 && namesTotals(cell))) continue;
          invalid.push({ column: names[index] as string, cell, expected: encoding.expected });
        }
        if (invalid.length > 0) return problems.invalid({ source, row }, invalid);
        if (field) {
          const cell = cells[ownerAt] ?? '';
          const owner = readUnit(cell);
          if (typeof owner !== 'string' && !(field.isOptional && owner.problem === 'empty'))
            return problems.malformed({ source, row }, `it has ${noUnitInWords(owner, field.field)}`);
          owners.push(cell);
          hashes.add(
            (cells.stored ?? cells).filter((_, at) => !isIndex[at]),
            field.isOptional ? [cell, ...positions.map((at) => cells[at] ?? '')] : undefined,
          );
        }
        notePatient?.(cells);
        if (labelCell === '') emptyLabels++;
        for (const { index, set } of exact) {
          const at = positions[index] as number;
          set?.(rows, cells[at] ?? '', notations[at] as Notation);
        }
        for (const [index, at] of positions.entries())
          summaries[index]?.add(cells[at] ?? '', notations[at] as Notation);
        if (++rows * names.length > tableCellsMax)
          throw new EngineError(
            `Cannot use ${source}: the table has more than ${tableCellsMax} cells in the run's columns. Pass fewer rows.`,
            { code: 'bad-data-path' },
          );
      },
    };
  }

  const required = [...names, ...flagColumns.slice(1), ...(field?.isOptional === false ? [field.field] : [])];
  const needsAll = unit !== undefined || reading !== undefined;
  await readRows(
    paths,
    { names: required, unit, needsAll, reading, onWarning: (warning) => warnings.push(warning) },
    takerOf,
  );
  const bias = schema.survival && durations.problemOf(schema.survival.duration.name);
  if (bias && !field)
    throw new EngineError(`Cannot use ${paths.join(', ')}. ${bias}`, { code: 'bad-samples', rows });
  if (bias) warnings.push(bias);
  const skipped = problems.end(rows, classes ?? [], field ? 1 : options.badRowsMax);
  if (rows === 0)
    throw new EngineError(`Cannot use ${paths.join(', ')}: there are no rows below the header. Add some.`, {
      code: 'too-little-data',
      rows,
    });
  const mismatches = summaries.flatMap((summary) => summary?.mismatch(options.badRowsMax, hidesCells) ?? []);
  if (mismatches.length > 0 && !field && !isTestSet)
    throw new EngineError(
      `Cannot use ${paths.join(', ')}: ${mismatches.join('; ')}. Correct these cells. ` +
        'To keep the rows with missing values there, empty the cells or pass --bad-rows 100.',
      { code: 'bad-samples', rows },
    );
  if (!isTestSet) checkScales(summaries, paths, options.confirmScale);
  const marks = field && hashes.marksBy(field, hasOwners ? owners : undefined);
  const found = finder.find();
  const units = marks && countOf(marks).units;
  if (!isTestSet) checkUnitIsPatient(unit, units ?? rows, found);
  const patients = reading && !field && !isTestSet && found && found.count < rows ? found : undefined;
  const repeated = schema.survival && found && found.count < rows && repeatedPatientsInWords(found, rows);
  // Another identifier may be that of a surgeon or a ward.
  if (repeated && !isTestSet && isPatientName(found.column))
    throw new EngineError(`Cannot use ${paths.join(', ')}. ${repeated}`, { code: 'bad-samples', rows });
  if (repeated) warnings.push(repeated);
  if (emptyLabels > 0)
    warnings.push(emptyLabelsInWords(emptyLabels, rows, label.name, flagColumns.length > 0 ? '0' : 'none'));
  if (classes && !multiLabel)
    warnings.push(...oneClassWarnings(schema, encodings[0]?.values, rows, options.classMap));
  const followUp = summaries[durationAt]?.report();
  if (followUp?.numbers) warnings.push(...dateWarnings(followUp.name, followUp.numbers));
  warnings.push(
    ...ColumnSummary.warningsOf(
      summaries.filter((summary) => summary !== undefined),
      hidesCells,
    ),
  );
  if (!isTestSet)
    warnings.push(
      ...splitWarnings(schema, found, units ?? patients?.count ?? rows, unit),
      ...leakWarnings(schema, encodings, rows, found),
    );
  const parts = encodings.flatMap((encoding) => encoding.parts);
  return {
    rows,
    columns: columnsOf(parts, rows).map((column) =>
      classes && column.input === 'targets' ? withCounts(column, classes) : column,
    ),
    labels: encodings[0]?.values,
    ...(options.withExactRows && {
      exactRows: {
        count: rows,
        variables: exact.length,
        valueAt: (variable, row) => exact[variable]?.values.get(row) as number,
        patients: patients?.marks,
        hasUndeclaredPatients:
          patients !== undefined && columnKeyOf(patients.column) !== columnKeyOf(schema.patient ?? ''),
        skipped: problems.counts,
      },
    }),
    skipped,
    marks,
    patients,
    groups: found && found.count < rows ? found.marks : marks?.areRows ? undefined : marks?.marks,
    summaries: summaries.flatMap((summary) => summary?.report() ?? []),
    warnings,
  };
}
