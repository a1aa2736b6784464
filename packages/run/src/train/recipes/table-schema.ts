/** Where the schema of a new run comes from. All peers see it, so it never comes from private data. */

import { dataSettingsOf, type SettingsOf, type TableLabel } from '@murmuration/base';
import {
  declaresSchema,
  encodeTable,
  inferSchema,
  isNamedAs,
  readSchema,
  schemaWarnings,
  type TableSchema,
} from '@murmuration/datasets';
import { combinationsInWords } from '@murmuration/documents';
import { defaultUnit } from '@murmuration/privacy';
import { settledDataPaths } from '../../create/data-paths.ts';
import { exampleTableOf, privacyUnitOf, whyExampleIsPrivate, whyPrivate } from '../../create/private-data.ts';
import { notify, warn } from '../../create/progress.ts';
import type { Request } from '../../create/request.ts';
import { badOption } from '../../errors.ts';
import { followUpOf } from '../../prepare/with-duration.ts';
import type { PlanFacts } from './plan-facts.ts';

const remedy =
  'Pass --schema FILE with a declared schema, or with an example table that all peers may know. ' +
  '`murmur data show TABLE --label COLUMN` prints a schema to edit.';

export const schemaWishOf = (request: Request): Parameters<typeof inferSchema>[1] => ({
  label: request.label,
  classes: request.classes,
  needsClasses: (request.model ?? request.classWeights) !== undefined,
  classMap: request.classMap ?? undefined,
  unit: privacyUnitOf(request),
});

/**
 * Adds what a declared schema decides: its duration and horizon choose the task, and its patient is the privacy unit.
 * Throws as `readSchema`.
 */
export async function withDeclaredSchema(request: Request): Promise<Request> {
  const { schema, model, part, privacy } = request;
  if (schema === undefined || model !== undefined || part) return request;
  const [file = schema] = settledDataPaths([schema], '--schema');
  if (!(await declaresSchema(file))) return request;
  const declared = await readSchema(file, schemaWishOf(request));
  const unit = privacy?.unit === defaultUnit && declared.patient;
  return { ...request, ...followUpOf(request, declared), ...(unit && { privacy: { ...privacy, unit } }) };
}

/** Reads the founder's table before the run exists, since the remedy may be another schema. Throws as `encodeTable`. */
export async function checkTable(
  request: Request,
  data: SettingsOf<'table'>,
): Promise<Pick<PlanFacts, 'patients'>> {
  if (!request.data) {
    for (const warning of schemaWarnings(data)) warn(request, warning);
    return {};
  }
  const options = { ...dataSettingsOf(request), unit: privacyUnitOf(request), hidesCells: true };
  const { rows, skipped, patients, warnings } = await encodeTable(
    settledDataPaths(request.data),
    data,
    options,
  );
  if (skipped) warn(request, `Skipped ${skipped.count} of ${rows + skipped.count} rows: ${skipped.first}.`);
  for (const warning of warnings) warn(request, warning);
  return patients ? { patients: { column: patients.column, count: patients.count } } : {};
}

/** From `--schema`, or else from `--data`. Throws `RunError` `bad-option` if that would disclose private data. */
export async function schemaOf(
  request: Request,
  { readsLists = false } = {},
): Promise<TableSchema & { readonly label: TableLabel }> {
  const wanted = { ...schemaWishOf(request), readsLists };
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
  const combinations =
    !request.classes && 'classes' in schema.label && combinationsInWords(schema.label.classes);
  if (combinations) warn(request, combinations);
  if (schema.isMadeUp)
    notify(
      request,
      `${file} is so short that it counts as made up: all peers see its categories, also those of a single row.`,
    );
  // A study counts and clusters by the schema's patient, so a mere guess, as at a surgeon's id, stays each site's own.
  const { patient, ...others } = schema;
  const isGuess = request.sites && (file === undefined || example) && !isNamedAs(patient ?? '', 'patient');
  return { ...(isGuess ? others : schema), label: schema.label };
}
