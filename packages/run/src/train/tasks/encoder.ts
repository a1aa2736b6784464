import { dataSettingsOf } from '@murmuration/base';
import { findTextColumn } from '@murmuration/datasets';
import { encoderDefaults, encoderPresets } from '@murmuration/recipe/presets';
import { settledDataPaths } from '../../create/data-paths.ts';
import { exampleTableOf, isPrivateRun, privacyUnitOf, whyPrivate } from '../../create/private-data.ts';
import type { Request } from '../../create/request.ts';
import { resolveModel, trainingUse } from '../../create/resolve-model.ts';
import { withAdapterOverrides } from '../../create/training-request.ts';
import { badOption } from '../../errors.ts';
import { classifierFromEncoder } from '../../prepare/classifier-from-encoder.ts';
import { supervisedRecipe } from '../recipes/supervised.ts';
import { checkTable, schemaOf } from '../recipes/table-schema.ts';
import type { PreparedTask, Task } from './task.ts';

async function classesAndPatientOf(
  request: Request,
): Promise<{ readonly classes: readonly string[]; readonly patient?: string | undefined }> {
  const isDeclared = request.schema !== undefined && (await exampleTableOf(request)) === undefined;
  if (request.classes && !isDeclared) return { classes: request.classes };
  const remedy = 'Name the classes with --classes A,B.';
  if (request.schema === undefined && !request.data)
    throw badOption(`The run needs class names, and there is no --data to read them from. ${remedy}`);
  const reason = request.schema === undefined && (await whyPrivate(request));
  if (reason)
    throw badOption(
      `Cannot read the class names from --data: ${reason}, and all peers would see them without noise. ${remedy}`,
    );
  const { label, patient } = await schemaOf(request);
  if ('classes' in label) return { classes: label.classes, patient };
  throw badOption(
    `Cannot predict ${JSON.stringify(label.name)}: it contains measurements, and an encoder predicts classes. Choose another --label, or name the classes with --classes A,B.`,
  );
}

async function textColumnOf(request: Request, label: { name: string; classes: string[] }): Promise<string> {
  const settings = dataSettingsOf(request);
  const example = await exampleTableOf(request);
  const table = request.data ?? (example && [example]);
  if (!table) return settings.field ?? encoderDefaults.column;
  const [paths, unit] = [settledDataPaths(table), privacyUnitOf(request)];
  return findTextColumn(paths, { label: label.name, field: settings.field, unit });
}

async function prepare(request: Request & { readonly model: string }): Promise<PreparedTask> {
  const { model, label: name, frozenBits = 'auto', train = encoderDefaults.train } = request;
  if (name === undefined)
    throw badOption(
      `Cannot fine-tune ${model} as a classifier: name the column to predict with --label COLUMN.`,
    );
  if (/\.(onnx|gguf)$/i.test(model))
    throw badOption(
      `Cannot use --label with ${model}: a text classifier starts from the Hugging Face name or folder of an encoder. ` +
        'For a table of numbers and categories, omit the model.',
    );
  const { classes, patient: found } = await classesAndPatientOf(request);
  const label = { name, classes: [...classes] };
  const text = await textColumnOf(request, label);
  const rules = { reading: 2, ...(found && found !== text && { patient: found }) } as const;
  const split = await checkTable(request, { kind: 'table', ...rules, columns: [], label });
  const use = { ...trainingUse({ ...request, train }), isEncoder: true };
  const { path, name: modelName } = await resolveModel(model, use, request);
  const usual = isPrivateRun(request) ? encoderDefaults.privateContext : encoderDefaults.context;
  const made = await classifierFromEncoder({
    path,
    text,
    rules,
    label: name,
    classes: label.classes,
    trains: withAdapterOverrides(train, request.set),
    frozenBits,
    context: request.context ?? usual,
    seed: request.seed,
  });
  if (made.context < (request.context ?? 0))
    throw badOption(
      `Cannot use --context ${request.context}: ${modelName} reads at most ${made.context} tokens. Pass that or less.`,
    );
  const rate = train.kind !== 'lora' && { learningRate: encoderDefaults.fullLearningRate };
  return {
    model: made.model,
    recipe: { ...supervisedRecipe(encoderPresets, request), ...rate, train },
    fixed: { model: path, samples: 'text' },
    facts: { model: modelName, train, head: made.keepsOutput ? 'kept' : 'new', ...split },
  };
}

/** A pretrained text encoder, fine-tuned as a classifier on a table of text and label. */
export const encoder: Task = {
  matches: ({ model, label, classes, schema }) =>
    model !== undefined && (/\.onnx$/i.test(model) ? label : (label ?? classes ?? schema)) !== undefined,
  prepare,
};
