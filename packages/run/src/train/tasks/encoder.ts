import { dataSettingsOf } from '@murmuration/base';
import { findTextColumn } from '@murmuration/datasets';
import { isGguf } from '@murmuration/models';
import { encoderDefaults, encoderPresets } from '@murmuration/recipe/presets';
import { settledDataPaths } from '../../create/data-paths.ts';
import { exampleTableOf, isPrivateRun, privacyUnitOf } from '../../create/private-data.ts';
import type { Request } from '../../create/request.ts';
import { resolveModel, trainingUse } from '../../create/resolve-model.ts';
import { withAdapterOverrides } from '../../create/training-request.ts';
import { badOption } from '../../errors.ts';
import { classifierFromEncoder } from '../../prepare/classifier-from-encoder.ts';
import { encoderLabelOf } from '../recipes/encoder-label.ts';
import { estimateForTexts, probeRecipe, wantsProbe } from '../recipes/probe.ts';
import { supervisedRecipe } from '../recipes/supervised.ts';
import { checkTable } from '../recipes/table-schema.ts';
import type { PreparedTask, Task } from './task.ts';

async function textColumnOf(request: Request, label: string): Promise<string> {
  const settings = dataSettingsOf(request);
  const example = await exampleTableOf(request);
  const table = request.data ?? (example && [example]);
  if (!table) return settings.field ?? encoderDefaults.column;
  const [paths, unit] = [settledDataPaths(table), privacyUnitOf(request)];
  return findTextColumn(paths, { label, otherLabels: request.labels, field: settings.field, unit });
}

async function prepare(request: Request & { readonly model: string }): Promise<PreparedTask> {
  const { model, label: name, frozenBits = 'auto', train = encoderDefaults.train } = request;
  if (name === undefined)
    throw badOption(
      `Cannot fine-tune ${model} as a classifier: name the column to predict with --label COLUMN.`,
    );
  if (/\.onnx$/i.test(model) || isGguf(model))
    throw badOption(
      `Cannot use --label with ${model}: a text classifier starts from the Hugging Face name or folder of an encoder. ` +
        'For a table of numbers and categories, omit the model.',
    );
  const { label, patient: found } = await encoderLabelOf(name, request);
  const text = await textColumnOf(request, name);
  const rules = { reading: 2, ...(found && found !== text && { patient: found }) } as const;
  const split = await checkTable(request, { kind: 'table', ...rules, columns: [], label });
  const use = { ...trainingUse({ ...request, train }), isEncoder: true };
  const { path, name: modelName } = await resolveModel(model, use, request);
  const fromClassSums = wantsProbe(request);
  const usual =
    isPrivateRun(request) && !fromClassSums ? encoderDefaults.privateContext : encoderDefaults.context;
  const made = await classifierFromEncoder({
    path,
    text,
    rules,
    label: label.name,
    classes: label.classes,
    multiLabel: label.multiLabel,
    trains: withAdapterOverrides(train, request.set),
    frozenBits,
    context: request.context ?? usual,
    seed: request.seed,
    fromClassSums,
  });
  if (made.context < (request.context ?? 0))
    throw badOption(
      `Cannot use --context ${request.context}: ${modelName} reads at most ${made.context} tokens. Pass that or less.`,
    );
  const { probe } = made.model;
  const estimate = probe && (await estimateForTexts(made.model, request));
  const rate = train.kind !== 'lora' && { learningRate: encoderDefaults.fullLearningRate };
  return {
    model: made.model,
    recipe: {
      ...(probe ? probeRecipe('texts', request) : supervisedRecipe(encoderPresets, request)),
      ...rate,
      train,
    },
    fixed: { model: path, samples: 'text' },
    facts: {
      model: modelName,
      ...(!probe && { train }),
      head: made.keepsOutput ? 'kept' : 'new',
      ...(made.changedClasses && { changedClasses: made.changedClasses }),
      ...split,
      ...(estimate && { probeEstimate: estimate }),
    },
  };
}

/** A pretrained text encoder, fine-tuned as a classifier on a table of text and label. */
export const encoder: Task = {
  matches: ({ model, label, classes, schema }) =>
    model !== undefined && (/\.onnx$/i.test(model) ? label : (label ?? classes ?? schema)) !== undefined,
  prepare,
};
