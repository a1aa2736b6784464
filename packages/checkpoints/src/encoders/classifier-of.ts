/** From any checkpoint of an encoder to the one that `AutoModelForSequenceClassification` would save. */
import { classIndexer, createRandom } from '@murmuration/base';
import type { Checkpoint, CheckpointTensor } from '../checkpoint.ts';
import { headDeviation } from '../defaults.ts';
import { isConfig } from '../graphs/settings.ts';
import { encoderOf } from './encoder.ts';
import type { EncoderFamily } from './families.ts';

export interface Classifier extends Checkpoint {
  /** Names of the head's weights. */
  readonly head: readonly string[];
  /** Whether the checkpoint classified into the same classes already, so that its output layer is kept. */
  readonly keepsOutput: boolean;
  /** The most tokens of one text, special tokens included. */
  readonly contextMax: number;
}

/** Settings that describe the checkpoint's earlier head or file. */
const staleSettings = ['_name_or_path', '_num_labels', 'num_labels', 'finetuning_task', 'auto_map'];

/** A bare encoder has no prefix, and checkpoints converted from TensorFlow call a norm's weights gamma and beta. */
function currentName(name: string, { root }: EncoderFamily): string {
  const prefixed = /^(embeddings|encoder|transformer|pooler)\./.test(name) ? `${root}${name}` : name;
  return prefixed.replace(/\.gamma$/, '.weight').replace(/\.beta$/, '.bias');
}

export function newLayer(
  name: string,
  [to, from]: readonly [number, number],
  seed: string,
): [string, CheckpointTensor][] {
  const limit = Math.sqrt(3) * headDeviation;
  const weight = (): Float32Array => {
    const random = createRandom(seed).fork(name);
    return Float32Array.from({ length: to * from }, () => limit * (2 * random.unit() - 1));
  };
  return [
    [`${name}.weight`, { shape: [to, from], storage: 'float32', read: weight }],
    [`${name}.bias`, { shape: [to], storage: 'float32', read: () => new Float32Array(to) }],
  ];
}

/** For each class, its row in the checkpoint's output layer; absent unless the checkpoint has exactly these classes. */
export function rowsOfClasses(
  { id2label }: Checkpoint['config'],
  classes: readonly string[],
): readonly number[] | undefined {
  // `transformers` omits the default of two unnamed labels.
  const labels = isConfig(id2label) ? id2label : { 0: 'LABEL_0', 1: 'LABEL_1' };
  const indexOf = classIndexer(classes);
  const indices = Object.values(labels)
    .map(String)
    .map((label) => indexOf(label) ?? indexOf(label.replace(/^LABEL_/, '')));
  const rows = classes.map((_, index) => indices.indexOf(index));
  return indices.length === classes.length && !rows.includes(-1) ? rows : undefined;
}

export const withRows = (tensor: CheckpointTensor, rows: readonly number[]): CheckpointTensor => ({
  ...tensor,
  read() {
    const values = tensor.read();
    const size = values.length / rows.length;
    return Float32Array.from(rows.flatMap((row) => [...values.subarray(row * size, (row + 1) * size)]));
  },
});

export const configFor = (
  config: Checkpoint['config'],
  classifierClass: string,
  classes: readonly string[],
): Checkpoint['config'] => ({
  ...Object.fromEntries(Object.entries(config).filter(([name]) => !staleSettings.includes(name))),
  architectures: [classifierClass],
  problem_type: 'single_label_classification',
  id2label: Object.fromEntries(classes.entries()),
  label2id: Object.fromEntries(classes.map((name, index) => [name, index])),
});

/**
 * The encoder with a head for these classes. Pretraining heads are dropped. Layers of the head that the checkpoint
 * lacks, or has for other classes, are drawn from `seed`. Reads no weights. Throws as `encoderOf`.
 */
export function classifierOf(checkpoint: Checkpoint, classes: readonly string[], seed: string): Classifier {
  const { config, tokenizer } = checkpoint;
  const { family, width, contextMax } = encoderOf(config);
  const { root, head } = family;
  const all = [...checkpoint.tensors].map(([name, tensor]): [string, CheckpointTensor] => [
    currentName(name, family),
    tensor,
  ]);
  const within = (prefix: string): typeof all => all.filter(([name]) => name.startsWith(`${prefix}.`));
  const body = [...within(`${root}embeddings`), ...within(`${root}${family.layers}`)].filter(
    ([name]) => !name.endsWith('_ids'),
  );
  const [hidden, output] = [within(head.hidden), within(head.output)];
  const rows = rowsOfClasses(config, classes);
  const keepsOutput = rows !== undefined && hidden.length > 0 && output[0]?.[1].shape[0] === classes.length;
  const layers = new Map([
    ...(hidden.length > 0 ? hidden : newLayer(head.hidden, [width, width], seed)),
    ...(keepsOutput
      ? output.map(([name, tensor]) => [name, withRows(tensor, rows)] as const)
      : newLayer(head.output, [classes.length, width], seed)),
  ]);
  return {
    ...checkpoint,
    config: configFor(config, family.classifierClass, classes),
    tensors: new Map([...body, ...layers]),
    tokenizer: tokenizer && {
      ...tokenizer,
      specialTokens: { ...family.specialTokens, ...tokenizer.specialTokens },
    },
    head: [...layers.keys()],
    keepsOutput,
    contextMax,
  };
}
