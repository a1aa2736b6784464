/** Where the schema of a new run comes from. All peers see it, so it never comes from private data. */

import {
  type ClassMap,
  dataSettingsOf,
  namesInWords,
  type SettingsOf,
  type TableLabel,
} from '@murmuration/base';
import { encodeTable, inferSchema, readSchema, type TableSchema } from '@murmuration/datasets';
import { settledDataPaths } from '../../create/data-paths.ts';
import { exampleTableOf, privacyUnitOf, whyExampleIsPrivate, whyPrivate } from '../../create/private-data.ts';
import { notify } from '../../create/progress.ts';
import type { Request } from '../../create/request.ts';
import { badOption } from '../../errors.ts';
import type { PlanFacts } from './plan-facts.ts';
import { chainedMaps, mappedName, neutralNamesOf } from './rare-classes.ts';

const remedy =
  'Pass --schema FILE with a declared schema, or with an example table that all peers may know. ' +
  '`murmur data show TABLE --label COLUMN` prints a schema to edit.';

export const schemaWishOf = (request: Request): Parameters<typeof inferSchema>[1] => ({
  label: request.label,
  classes: request.classes,
  classMap: request.classMap ?? undefined,
  unit: privacyUnitOf(request),
});

/** Reads the founder's table before the run exists, since the remedy may be another schema. Throws as `encodeTable`. */
export async function checkTable(
  request: Request,
  data: SettingsOf<'table'>,
  classMap: ClassMap | undefined,
): Promise<Pick<PlanFacts, 'patients' | 'classMap'>> {
  const mapped = classMap ? { classMap } : {};
  if (!request.data) return mapped;
  const options = { ...dataSettingsOf(request), ...mapped, unit: privacyUnitOf(request) };
  const { rows, skipped, patients, warnings } = await encodeTable(
    settledDataPaths(request.data),
    data,
    options,
  );
  if (skipped)
    notify(request, `Warning: Skipped ${skipped.count} of ${rows + skipped.count} rows: ${skipped.first}.`);
  for (const warning of warnings) notify(request, `Warning: ${warning}`);
  return patients ? { ...mapped, patients: { column: patients.column, count: patients.count } } : mapped;
}

/** From `--schema`, or else from `--data`. Throws `RunError` `bad-option` if that would disclose private data. */
export async function schemaOf(
  request: Request,
): Promise<TableSchema & { readonly label: TableLabel; readonly classMap?: ClassMap }> {
  const rare: string[] = [];
  const onRareClass = (_: string, names: readonly string[]): void => void rare.push(...names);
  // A survival model finds its event by name.
  const wanted = { ...schemaWishOf(request), ...(request.duration === undefined && { onRareClass }) };
  const [file] = request.schema === undefined ? [] : settledDataPaths([request.schema], '--schema');
  if (file === undefined && !request.data)
    throw badOption(`The run needs a schema, and there is no --data to infer it from. ${remedy}`);
  const example = await exampleTableOf(request);
  const reason =
    file === undefined
      ? await whyPrivate(request)
      : example && (await whyExampleIsPrivate([example], request));
  if (reason !== undefined)
    throw badOption(
      `Cannot infer the schema from ${file ?? '--data'}: ${reason}, and all peers would see its categories and scaling without noise. ${remedy}`,
    );
  const schema = await (file === undefined
    ? inferSchema(settledDataPaths(request.data ?? []), wanted)
    : readSchema(file, wanted));
  if (!schema.label) throw badOption('There is no label. Name the column to predict with --label COLUMN.');
  if (schema.isMadeUp)
    notify(
      request,
      `${file} is so short that it counts as made up: all peers see its categories, also those of a single row.`,
    );
  const { label } = schema;
  if (rare.length === 0 || !('classes' in label)) return { ...schema, label };
  const neutral = neutralNamesOf(label.classes, rare);
  const renamed = (names: readonly string[]): string[] => names.map((name) => mappedName(name, neutral));
  notify(
    request,
    `Warning: Column ${JSON.stringify(label.name)} has too few patients with ${namesInWords(rare)} to share that name. ` +
      `All rows are kept, but the run, its predictions and exports have ${namesInWords(renamed(rare))} instead, and other sites with such rows need --map-class LABEL=CLASS. ` +
      'To share the real names, create the run with --classes.',
  );
  return {
    ...schema,
    label: { ...label, classes: renamed(label.classes) },
    classMap: chainedMaps(request.classMap ?? {}, neutral),
  };
}
