/** The schema that a table's own rows suggest. */
import { type ClassMap, EngineError, type TableColumn, type TableLabel } from '@murmuration/base';
import { type Cells, columnKeyOf, combinationsInWords, labelSplitterOf } from '@murmuration/documents';
import { inferredCategoriesMax, madeUpRowsMax } from '../defaults.ts';
import { isMissing } from './cells.ts';
import { isIndexName, namesTotals } from './column-names.ts';
import { ColumnProfile } from './column-profile.ts';
import { classesOf, columnOf, type LabelOptions, labelOf } from './column-types.ts';
import { classRenamer } from './label-encoding.ts';
import { PatientFinder } from './patients.ts';
import { type Notation, readRows } from './read-rows.ts';

export interface SchemaOptions extends LabelOptions {
  /** The column to predict. */
  readonly label?: string | undefined;
  /** They replace the label's own values. */
  readonly classes?: readonly string[] | undefined;
  readonly classMap?: ClassMap | undefined;
  /** The privacy unit, whose column is left out. */
  readonly unit?: string | undefined;
  /** Whether the label may have several classes for a row, if its cells list them. */
  readonly readsLists?: boolean;
  /** Whether all peers may know the table. */
  readonly isExample?: boolean;
}

export interface LeftColumn {
  readonly name: string;
  /** Such as `identifier`, `date` or `free text`. */
  readonly reason: string;
}

export interface TableSchema {
  readonly columns: readonly TableColumn[];
  /** Absent if none was named. */
  readonly label: TableLabel | undefined;
  /** The column by which the rows are split. */
  readonly patient?: string;
  /** Of a survival model: the one of `columns` with the time to the event in `label`, or to censoring. */
  readonly duration?: string;
  /** The time by which the risk is reported, in the unit of `duration`. */
  readonly horizon?: number;
  readonly leftOut: readonly LeftColumn[];
  /** The example is too short for a cohort, so its rare values are kept. */
  readonly isMadeUp?: true;
}

/** The label of a column whose cells list several, why it cannot be one, or `undefined` for any other column. */
async function listedLabelOf(
  paths: readonly string[],
  { name, profile }: { readonly name: string; readonly profile: ColumnProfile },
  { classMap, onRareClass }: SchemaOptions,
  patients: BigUint64Array | undefined,
): Promise<TableLabel | string | undefined> {
  const split = labelSplitterOf(profile.values(true).map((value) => value.name));
  if (!split) return undefined;
  const [labels, renamed] = [new ColumnProfile(profile.patientsMin), classRenamer(classMap)];
  let row = 0;
  await readRows(paths, { names: [name], needsAll: true, reading: 2 }, ({ indexOf }) => {
    const at = indexOf(name);
    return {
      row(cells) {
        const [cell, patient] = [renamed(cells[at] ?? ''), patients?.[row] ?? row];
        for (const each of isMissing(cell) ? [] : split(cell)) labels.add(renamed(each), '.', patient);
        row++;
      },
    };
  });
  const values = labels.values(true);
  if (values.length < 2) return 'lists only one label';
  if (values.length > inferredCategoriesMax)
    return `lists more than ${inferredCategoriesMax} different labels`;
  const label = classesOf(name, values, onRareClass);
  return typeof label === 'string' ? label : { ...label, multiLabel: 'list' };
}

/** Throws `EngineError` `bad-data-path`. Columns that some file lacks are left out. */
export async function inferSchema(paths: readonly string[], options: SchemaOptions): Promise<TableSchema> {
  const { label, classes, unit } = options;
  const found = new Map<string, { readonly name: string; readonly profile: ColumnProfile; files: number }>();
  const labelKey = label === undefined ? undefined : columnKeyOf(label);
  const renamed = classRenamer(options.classMap);
  const wanted = { names: label === undefined ? [] : [label], needsAll: true, reading: 2 } as const;
  const finder = new PatientFinder(unit === undefined || isIndexName(unit) ? undefined : unit, wanted.names);
  let length = 0;
  await readRows(paths, wanted, (header) => {
    const note = finder.takerOf(header);
    return {
      row(cells) {
        length++;
        note(cells);
      },
    };
  });
  const isMadeUp = options.isExample && length <= madeUpRowsMax;
  const patients = finder.find();
  let [files, rows] = [0, 0];
  await readRows(paths, wanted, (header) => {
    files++;
    const columns = Array.from(Map.groupBy(header.names, columnKeyOf), ([key, [name = '']]) => {
      const profile = new ColumnProfile(isMadeUp ? 1 : undefined);
      const column = found.getOrInsert(key, { name, profile, files: 0 });
      column.files++;
      const at = name === '' ? header.names.indexOf(name) : header.indexOf(name);
      return { ...column, at, mark: (header.notations[at] as Notation).mark, isLabel: key === labelKey };
    });
    const add = (cells: Cells, row: number): void => {
      for (const { profile, at, mark, isLabel } of columns)
        profile.add(
          isLabel ? renamed(cells[at] ?? '') : (cells[at] ?? ''),
          mark,
          patients?.marks[row] ?? row,
        );
    };
    // A last row of totals must not become a category, or it would pass as a sample.
    let held: Cells | undefined;
    return {
      row(cells) {
        if (held) add(held, rows - 1);
        held = namesTotals(cells[0]) ? cells : undefined;
        if (!held) add(cells, rows);
        rows++;
      },
    };
  });
  const columns: TableColumn[] = [];
  const leftOut: LeftColumn[] = [];
  for (const [key, { name, profile, files: having }] of found) {
    if (key === labelKey) continue;
    const isUnit = unit !== undefined && key === columnKeyOf(unit);
    const column =
      (isUnit && 'privacy unit') ||
      (name === patients?.column && 'identifier') ||
      (having < files ? 'not in every file' : columnOf(name, profile));
    if (typeof column === 'string') leftOut.push({ name, reason: column });
    else columns.push(column);
  }
  const own = labelKey === undefined ? undefined : found.get(labelKey);
  const listed =
    own && !classes && options.readsLists
      ? await listedLabelOf(paths, own, options, patients?.marks)
      : undefined;
  const inferred =
    listed ??
    (own && (classes ? { name: own.name, classes: [...classes] } : labelOf(own.name, own.profile, options)));
  const patient = patients && patients.count < rows && { patient: patients.column };
  if (typeof inferred !== 'string')
    return { columns, label: inferred, ...patient, leftOut, ...(isMadeUp && { isMadeUp }) };
  const values = own?.profile.values(true).map(({ name }) => name) ?? [];
  throw new EngineError(
    `Cannot predict ${JSON.stringify(label)}: in ${paths.join(', ')} that column ${inferred}. ` +
      (listed
        ? "Declare the labels with --classes 'A|B|C'."
        : (combinationsInWords(values) ?? 'Choose another --label, or declare the classes with --classes.')),
    { code: 'bad-data-path' },
  );
}
