/** Where the schema of a new run comes from. All peers see it, so it never comes from private data. */

import type { TableLabel } from '@murmuration/base';
import { inferSchema, readSchema, type TableSchema } from '@murmuration/datasets';
import { settledDataPaths } from '../../create/data-paths.ts';
import { exampleTableOf, privacyUnitOf, whyExampleIsPrivate, whyPrivate } from '../../create/private-data.ts';
import type { Request } from '../../create/request.ts';
import { badOption } from '../../errors.ts';

const remedy =
  'Pass --schema FILE with a declared schema, or with an example table that all peers may know. ' +
  '`murmur data show TABLE --label COLUMN` prints a schema to edit.';

export const schemaWishOf = (request: Request): Parameters<typeof inferSchema>[1] => ({
  label: request.label,
  classes: request.classes,
  classMap: request.classMap ?? undefined,
  unit: privacyUnitOf(request),
});

/** From `--schema`, or else from `--data`. Throws `RunError` `bad-option` if that would disclose private data. */
export async function schemaOf(request: Request): Promise<TableSchema & { readonly label: TableLabel }> {
  const wanted = schemaWishOf(request);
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
  return { ...schema, label: schema.label };
}
