import {
  type DataSettings,
  dataSettingsOf,
  EngineError,
  problemOfPatterns,
  type RunConfig,
  type SettingsOf,
} from '@murmuration/base';
import type { TableReport, TableSchema } from '@murmuration/datasets';
import { readStore } from '@murmuration/store';
import { badOption } from '../errors.ts';
import { runOf } from '../run-of.ts';

export interface DescribeTableOptions extends DataSettings {
  readonly paths: readonly string[];
  /** Of a peer, whose run's schema and saved settings are used. */
  readonly directory?: string | undefined;
  /** The column to predict. */
  readonly label?: string | undefined;
  /** The column with the time to the event in `label`, or to censoring. */
  readonly duration?: string | undefined;
  /** The label's classes, in their order. */
  readonly classes?: readonly string[] | undefined;
  /** The path of a declared schema or an example table. */
  readonly schema?: string | undefined;
  /** The privacy unit. */
  readonly unit?: string | undefined;
}

/** A table's schema and, if it has a label, a report on its rows. */
export interface DescribedTable extends Partial<TableReport> {
  readonly kind: 'table';
  /** Inferred columns also have `reading`, so that a run from `createRun` reads its table as inference did. */
  readonly schema: TableSchema;
  /** Why a peer would not start. */
  readonly refusal?: string;
}

type SavedReading = DataSettings & Pick<RunConfig, 'data'> & { readonly unit: string | undefined };

const patientOf = ({ patient }: Pick<TableSchema, 'patient'>): Pick<TableSchema, 'patient'> =>
  patient === undefined ? {} : { patient };

function schemaOfRun(data: SettingsOf<'table'>): TableSchema {
  const { columns, label, survival } = data;
  return {
    columns: columns.concat(survival ? { type: 'number', ...survival.duration } : []),
    label,
    ...patientOf(data),
    ...(survival && { duration: survival.duration.name, horizon: survival.horizon }),
    leftOut: [],
  };
}

/** A run's data, and the settings with which the directory's peer reads them. */
export async function savedReading(directory: string): Promise<SavedReading> {
  const { savedConfig } = await import('@murmuration/peer');
  return readStore(directory, async (store) => {
    const { data } = (await runOf(store)).run;
    const config = savedConfig(store);
    return { data, ...dataSettingsOf(config), unit: config.privacy?.unit };
  });
}

/**
 * Returns a table's schema and a report on its rows; `undefined` unless a label, a schema or the run specifies tabular
 * data. Throws `EngineError` `bad-data-path` if no schema can be read or inferred, and `RunError` `bad-option` for an
 * unusable event or duration.
 */
export async function describeTable(options: DescribeTableOptions): Promise<DescribedTable | undefined> {
  const { paths, directory, label, duration, classes, schema: file } = options;
  const peer = directory === undefined ? undefined : await savedReading(directory);
  const saved = peer?.data.kind === 'table' ? { ...peer, data: peer.data } : undefined;
  if (!saved && label === undefined && file === undefined) {
    if ((duration ?? classes) === undefined) return undefined;
    throw badOption(
      'Cannot use --duration or --classes without a label. Name its column with --label COLUMN.',
    );
  }
  const problem = problemOfPatterns('table', options);
  if (problem) throw badOption(problem);
  const { declaresSchema, inferSchema, readSchema, reportTable } = await import('@murmuration/datasets');
  const settings = {
    ...(saved && dataSettingsOf(saved)),
    ...dataSettingsOf(options),
    unit: options.unit ?? saved?.unit,
  };
  const warnings: string[] = [];
  const wanted = {
    ...settings,
    label,
    classes,
    onRareClass: (warning: string) => warnings.push(warning),
  } as const;
  const {
    duration: declared,
    horizon,
    ...found
  }: TableSchema = saved
    ? schemaOfRun(saved.data)
    : await (file === undefined ? inferSchema(paths, wanted) : readSchema(file, wanted));
  const needsReading = saved ? saved.data.reading : file === undefined || !(await declaresSchema(file));
  const { followUpOf, withDuration } = await import('./with-duration.ts');
  const schema = {
    ...found,
    ...followUpOf(saved ? {} : options, { duration: declared, horizon }),
    ...(needsReading && { columns: found.columns.map((column) => ({ ...column, reading: 2 })) }),
  };
  if (!schema.label) return { kind: 'table', schema };
  const { combinationsInWords } = await import('@murmuration/documents');
  const combinations = !saved && 'classes' in schema.label && combinationsInWords(schema.label.classes);
  if (combinations) warnings.push(combinations);
  try {
    let data: SettingsOf<'table'> = saved?.data ?? {
      kind: 'table',
      reading: 2,
      ...patientOf(schema),
      columns: [...found.columns],
      label: schema.label,
    };
    if (schema.duration !== undefined && !saved)
      data = withDuration(data, schema.leftOut, {
        duration: schema.duration,
        classes,
        allowsCompeting: true,
      });
    const report = await reportTable(paths, data, settings);
    warnings.push(...(report.warnings ?? []));
    return { kind: 'table', schema, ...report, ...(warnings.length > 0 && { warnings }) };
  } catch (error) {
    if (!(error instanceof EngineError)) throw error;
    return { kind: 'table', schema, refusal: error.message, ...(warnings.length > 0 && { warnings }) };
  }
}
