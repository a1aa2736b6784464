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
  /** Whether the checkpoint classified into some of the classes already, so that their rows of its output layer are kept. */
  readonly keepsOutput: boolean;
  /** Present if the output layer is kept, and the checkpoint's classes differ. */
  readonly changedClasses?: Readonly<Record<'added' | 'dropped', readonly string[]>>;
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

function newLayer(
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

/** The checkpoint's classes, and for each of `classes` its row in the checkpoint's output layer, or −1. */
function rowsOfClasses(
  { id2label }: Checkpoint['config'],
  classes: readonly string[],
): { readonly earlier: readonly string[]; readonly rows: readonly number[] } {
  // `transformers` omits the default of two unnamed labels.
  const earlier = Object.values(isConfig(id2label) ? id2label : { 0: 'LABEL_0', 1: 'LABEL_1' }).map(String);
  const indexOf = classIndexer(classes);
  const rowsBy = (nameOf: (label: string) => string): readonly number[] => {
    const indices = earlier.map((label) => indexOf(label) ?? indexOf(nameOf(label)));
    return classes.map((_, index) => indices.indexOf(index));
  };
  // Unnamed labels stand for numbered classes only if all of them match.
  const numbered = rowsBy((label) => label.replace(/^LABEL_/, ''));
  const areAll = earlier.length === classes.length && !numbered.includes(-1);
  return { earlier, rows: areAll ? numbered : rowsBy(String) };
}

/** `fresh`, with `rows` of `earlier` in place of its own. */
const withRows = (
  fresh: CheckpointTensor,
  earlier: CheckpointTensor,
  rows: readonly number[],
): CheckpointTensor => ({
  ...fresh,
  read() {
    const [values, kept] = [fresh.read(), earlier.read()];
    const size = values.length / rows.length;
    for (const [index, row] of rows.entries())
      if (row >= 0) values.set(kept.subarray(row * size, (row + 1) * size), index * size);
    return values;
  },
});

/** The output layer `name` for these classes. It keeps the checkpoint's rows of the classes that it shares by name. */
export function outputLayerOf(
  { config, tensors }: Pick<Checkpoint, 'config' | 'tensors'>,
  name: string,
  classes: readonly string[],
  width: number,
  seed: string,
): Pick<Classifier, 'keepsOutput' | 'changedClasses'> & { readonly output: [string, CheckpointTensor][] } {
  const { earlier, rows } = rowsOfClasses(config, classes);
  const fresh = newLayer(name, [classes.length, width], seed);
  const fits = `${tensors.get(`${name}.weight`)?.shape}` === `${[earlier.length, width]}`;
  if (!fits || rows.every((row) => row < 0)) return { output: fresh, keepsOutput: false };
  const added = classes.filter((_, index) => rows[index] === -1);
  const dropped = earlier.filter((_, row) => !rows.includes(row));
  return {
    output: fresh.map(([name, tensor]) => {
      const kept = tensors.get(name);
      return [name, kept ? withRows(tensor, kept, rows) : tensor];
    }),
    keepsOutput: true,
    ...(added.length + dropped.length > 0 && { changedClasses: { added, dropped } }),
  };
}

export const configFor = (
  config: Checkpoint['config'],
  classifierClass: string,
  classes: readonly string[],
  multiLabel: boolean,
): Checkpoint['config'] => ({
  ...Object.fromEntries(Object.entries(config).filter(([name]) => !staleSettings.includes(name))),
  architectures: [classifierClass],
  problem_type: multiLabel ? 'multi_label_classification' : 'single_label_classification',
  id2label: Object.fromEntries(classes.entries()),
  label2id: Object.fromEntries(classes.map((name, index) => [name, index])),
});

/**
 * The encoder with a head for these classes. Pretraining heads are dropped. Layers of the head that the checkpoint
 * lacks, and the rows of classes that it lacks, are drawn from `seed`. Reads no weights. Throws as `encoderOf`.
 */
export function classifierOf(
  checkpoint: Checkpoint,
  classes: readonly string[],
  seed: string,
  { multiLabel = false }: { readonly multiLabel?: boolean } = {},
): Classifier {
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
  const hidden = within(head.hidden);
  // The output layer is of no use without the layer that it reads.
  const earlier = new Map(hidden.length > 0 ? all : []);
  const { output, ...kept } = outputLayerOf({ config, tensors: earlier }, head.output, classes, width, seed);
  const layers = new Map([
    ...(hidden.length > 0 ? hidden : newLayer(head.hidden, [width, width], seed)),
    ...output,
  ]);
  return {
    ...checkpoint,
    config: configFor(config, family.classifierClass, classes, multiLabel),
    tensors: new Map([...body, ...layers]),
    tokenizer: tokenizer && {
      ...tokenizer,
      specialTokens: { ...family.specialTokens, ...tokenizer.specialTokens },
    },
    head: [...layers.keys()],
    ...kept,
    contextMax,
  };
}
