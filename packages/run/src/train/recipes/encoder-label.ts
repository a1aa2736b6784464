/** What a new text classifier predicts: one class for each record, or several labels. */

import { classesSchema, namesInWords, type TableLabel } from '@murmuration/base';
import { areFlagColumns, classRenamer } from '@murmuration/datasets';
import { settledDataPaths } from '../../create/data-paths.ts';
import { exampleTableOf, whyPrivate } from '../../create/private-data.ts';
import { warn } from '../../create/progress.ts';
import { nameOfLabels, type Request } from '../../create/request.ts';
import { badOption } from '../../errors.ts';
import { schemaOf } from './table-schema.ts';

interface EncoderLabel {
  readonly label: Extract<TableLabel, { classes: unknown }>;
  readonly patient?: string | undefined;
}

export const lastLabelInWords = ({ label }: Request): string =>
  `predicting only ${JSON.stringify(label)}, the last --label. Several labels need a pretrained text encoder, columns of 1 and 0 ` +
  'or yes and no, and neither --classes nor --class-weights. Otherwise train one run for each.';

async function classesAndPatientOf(name: string, request: Request): Promise<EncoderLabel> {
  const isDeclared = request.schema !== undefined && (await exampleTableOf(request)) === undefined;
  if (request.classes && !isDeclared) return { label: { name, classes: [...request.classes] } };
  const remedy = "Name the classes with --classes A,B, or with --classes 'A|B' if a record can have several.";
  if (request.schema === undefined && !request.data)
    throw badOption(`The run needs class names, and there is no --data to read them from. ${remedy}`);
  const reason = request.schema === undefined && (await whyPrivate(request));
  if (reason)
    throw badOption(
      `Cannot read the class names from --data: ${reason}, and all peers would see them without noise. ${remedy}`,
    );
  const { label, patient } = await schemaOf(request, { readsLists: !request.classWeights });
  if ('classes' in label) return { label: { ...label, name }, patient };
  throw badOption(
    `Cannot predict ${JSON.stringify(label.name)}: it contains measurements, and an encoder predicts classes. Choose another --label, or name the classes with --classes A,B.`,
  );
}

/** Private data decide nothing, so there the request counts as a declaration. */
async function hasLabelColumns(columns: readonly string[], request: Request): Promise<boolean> {
  if (request.classes || request.classWeights) return false;
  if (!request.data || (await whyPrivate(request))) return true;
  return areFlagColumns(settledDataPaths(request.data), columns);
}

/** `name` is the last `--label`. Throws `RunError` `bad-option`. */
export async function encoderLabelOf(name: string, request: Request): Promise<EncoderLabel> {
  const { labels: columns, multiLabel, classMap } = request;
  if (columns && (await hasLabelColumns(columns, request))) {
    const classes = [...new Set(columns.map(classRenamer(classMap ?? undefined)).map(String))];
    if (!classesSchema.safeParse(classes).success)
      throw badOption(
        `Cannot predict ${namesInWords(classes)}: name two or more different columns with --label.`,
      );
    const { patient } = await classesAndPatientOf(name, { ...request, classes });
    return { label: { name: nameOfLabels(columns), classes, multiLabel: 'columns' }, patient };
  }
  if (columns) warn(request, lastLabelInWords(request));
  const { label, patient } = await classesAndPatientOf(name, request);
  return { label: { ...label, ...(multiLabel && { multiLabel: 'list' }) }, patient };
}
