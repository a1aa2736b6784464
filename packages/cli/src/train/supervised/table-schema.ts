/** Where the schema of a new run comes from. All peers see it, so it never comes from private data. */
import { namesInWords, type TableLabel } from '@murmuration/base';
import type { TableSchema } from '@murmuration/datasets';
import { settledDataPaths } from '../../commands/data-paths.ts';
import { dataSettingsIn } from '../../commands/options.ts';
import { exampleTableOf, whyExampleIsPrivate, whyPrivate } from '../../commands/private-data.ts';
import type { StatusRow } from '../../words/status-rows.ts';
import type { TrainOptions } from '../terms/train-options.ts';
import { refusal } from './refusal.ts';

const remedy =
  'Pass --schema FILE with a declared schema, or with an example table that all peers may know. ' +
  '`murmur data show TABLE --label COLUMN` prints a schema to edit.';

/** From `--schema`, or else from `--data`. Throws `CliError` `bad-option` if that would disclose private data. */
export async function schemaOf(options: TrainOptions): Promise<TableSchema & { readonly label: TableLabel }> {
  const { inferSchema, readSchema } = await import('@murmuration/datasets');
  const { label, classes, privacy, askPrivacy } = options;
  const wanted = {
    label,
    classes,
    classMap: dataSettingsIn(options).classMap,
    unit: privacy ? privacy.unit : askPrivacy?.asked?.unit,
  };
  const [file] = options.schema === undefined ? [] : settledDataPaths([options.schema], '--schema');
  if (file === undefined && !options.data)
    throw refusal(`The run needs a schema, and there is no --data to infer it from. ${remedy}`);
  const example = await exampleTableOf(options);
  const reason =
    file === undefined
      ? await whyPrivate(options)
      : example && (await whyExampleIsPrivate([example], options));
  if (reason !== undefined)
    throw refusal(
      `Cannot infer the schema from ${file ?? '--data'}: ${reason}, and all peers would see its categories and scaling without noise. ${remedy}`,
    );
  const schema = await (file === undefined
    ? inferSchema(settledDataPaths(options.data ?? []), wanted)
    : readSchema(file, wanted));
  if (!schema.label) throw refusal('There is no label. Name the column to predict with --label COLUMN.');
  return { ...schema, label: schema.label };
}

export const labelRow = (label: TableLabel): StatusRow => ({
  name: 'label',
  parts: [
    label.name,
    'classes' in label ? `${label.classes.length} classes: ${namesInWords(label.classes)}` : 'regression',
  ],
});
