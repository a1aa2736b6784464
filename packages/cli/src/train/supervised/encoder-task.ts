import { classifierFromEncoder } from '@murmuration/run';
import { settledDataPaths } from '../../commands/data-paths.ts';
import { frozenBitsOf } from '../../commands/init-options.ts';
import { dataSettingsIn } from '../../commands/options.ts';
import { exampleTableOf } from '../../commands/private-data.ts';
import { resolveModel, trainingUse } from '../../commands/resolve-model.ts';
import { printable } from '../../terminal/text-width.ts';
import { counted } from '../../words/format.ts';
import type { TrainOptions } from '../terms/train-options.ts';
import { encoderDefaults } from './recipes.ts';
import { refusal } from './refusal.ts';
import { labelRow, schemaOf } from './table-schema.ts';
import type { TaskMaker } from './task.ts';

const unitOf = ({ privacy }: TrainOptions): string | undefined => (privacy ? privacy.unit : undefined);

async function classesOf(options: TrainOptions): Promise<readonly string[]> {
  if (options.classes) return options.classes;
  const remedy = 'Name the classes with --classes A,B.';
  if (options.schema === undefined && !options.data)
    throw refusal(`The run needs class names, and there is no --data to read them from. ${remedy}`);
  if (options.schema === undefined && options.privacy)
    throw refusal(
      `Cannot read the class names from --data with --privacy: all peers see them, without noise. ${remedy}`,
    );
  const { label } = await schemaOf(options);
  if ('classes' in label) return label.classes;
  throw refusal(
    `Cannot predict ${JSON.stringify(label.name)}: it contains measurements, and an encoder predicts classes. Choose another --label, or name the classes with --classes A,B.`,
  );
}

/** Checks the founder's table before the model is downloaded, since the remedy may be other settings. */
async function textColumnOf(
  options: TrainOptions,
  label: { name: string; classes: string[] },
): Promise<string> {
  const { encodeTable, findTextColumn } = await import('@murmuration/datasets');
  const settings = dataSettingsIn(options);
  const example = await exampleTableOf(options);
  const table = options.data ?? (example && [example]);
  if (!table) return settings.field ?? encoderDefaults.column;
  const [paths, unit] = [settledDataPaths(table), unitOf(options)];
  const name = await findTextColumn(paths, { label: label.name, field: settings.field, unit });
  if (options.data) await encodeTable(paths, { kind: 'table', columns: [], label }, { ...settings, unit });
  return name;
}

/** A pretrained text encoder, fine-tuned as a classifier on a table of text and label. */
export const encoderTask: TaskMaker = async (model, options, given) => {
  const { label: name, frozenBits, train = encoderDefaults.train } = options;
  if (model === undefined) return undefined;
  if (name === undefined) {
    if (/\.onnx$/i.test(model)) return undefined;
    if (!options.classes && options.schema === undefined) return undefined;
    throw refusal(
      `Cannot fine-tune ${model} as a classifier: name the column to predict with --label COLUMN.`,
    );
  }
  if (/\.(onnx|gguf)$/i.test(model))
    throw refusal(
      `Cannot use --label with ${model}: a text classifier starts from the Hugging Face name or folder of an encoder. ` +
        'For a table of numbers and categories, omit the model.',
    );
  const label = { name, classes: [...(await classesOf(options))] };
  const text = await textColumnOf(options, label);
  const use = { ...trainingUse({ ...options, train }), isEncoder: true };
  const { path, name: modelName } = await resolveModel(model, use);
  const usual =
    options.privacy || options.askPrivacy ? encoderDefaults.privateContext : encoderDefaults.context;
  const made = await classifierFromEncoder({
    path,
    text,
    label: name,
    classes: label.classes,
    trains: train,
    frozenBits: frozenBits ? frozenBitsOf[frozenBits] : 'auto',
    context: given.context ?? usual,
  });
  if (made.context < (given.context ?? 0))
    throw refusal(
      `Cannot use --context ${given.context}: ${modelName} reads at most ${made.context} tokens. Pass that or less.`,
    );
  const isLora = train.kind === 'lora';
  return {
    recipe: 'encoder',
    name: options.name,
    model: made.model,
    options: {
      model: path,
      samples: 'text',
      train,
      ...(!isLora && { learningRate: given.learningRate ?? encoderDefaults.fullLearningRate }),
    },
    rows: [
      {
        name: 'model',
        parts: [
          printable(modelName),
          isLora ? `LoRA of rank ${train.rank}` : 'fine-tuning without LoRA',
          made.keepsOutput ? 'its own head' : 'a new head',
          counted(made.model.parameters?.length ?? 0, 'trainable parameter'),
        ],
      },
      labelRow(label),
      { name: 'text', parts: [`column ${printable(text)}`, `truncated at ${made.context} tokens`] },
    ],
  };
};
