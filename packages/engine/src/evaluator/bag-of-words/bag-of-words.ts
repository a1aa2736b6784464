/**
 * A local baseline for a text classifier. The run's reader opens the peer's table again, with words in place of the encoder's
 * tokens, which lose a script that the encoder does not know. So the baseline gets the same split, and the same rows in the
 * same order as the model's evaluation.
 */
import { classNamesOf, dataSettingsOf, isMultiLabel, splitSeedOf, textColumnOf } from '@murmuration/base';
import {
  createInputs,
  type EvaluationRequest,
  type Inputs,
  type RunData,
  readerOf,
} from '@murmuration/datasets';
import { byteTokenizer, type Tokenizer } from '@murmuration/tokenizer';
import type { OpenedRun, TrainingInit } from '@murmuration/training';
import { bagOfWords } from '../defaults.ts';
import { fitWordModel, type LabeledWords } from './word-model.ts';

/** TF-IDF with logistic regression on this peer's training rows, against the model. Both choose among the classes of those rows. */
export interface BagOfWords {
  /** With several labels, both are exact match. */
  readonly accuracy: number;
  readonly modelAccuracy: number;
  /** The evaluated rows that have one of those classes. */
  readonly samples: number;
  readonly classes: number;
  /** Whether the baseline's lead exceeds the sampling error. */
  readonly isBetter: boolean;
}

const unspaced = String.raw`[\p{sc=Han}\p{sc=Hiragana}\p{sc=Katakana}\p{sc=Thai}\p{sc=Lao}\p{sc=Khmer}\p{sc=Myanmar}]`;
/** A script without spaces has overlapping pairs of characters as its words. */
const word = new RegExp(String.raw`(${unspaced})(?=(${unspaced})?)|[[\p{L}\p{M}\p{N}]--${unspaced}]+`, 'gv');

/** FNV-1a. */
function hashOf(text: string): number {
  let hash = 0x811c9dc5;
  for (let at = 0; at < text.length; at++) hash = Math.imul(hash ^ text.charCodeAt(at), 0x01000193);
  return hash;
}

const wordTokenizer: Tokenizer = {
  ...byteTokenizer,
  begin: undefined,
  end: undefined,
  encode: (text) =>
    Uint32Array.from(String(text).toLowerCase().matchAll(word), ([own, , next = '']) => hashOf(own + next)),
};

/** Of a batch with one row. */
function rowOf({ input_ids: words, attention_mask: mask, targets }: Inputs): LabeledWords {
  const counts = new Map<number, number>();
  for (let at = 0; mask?.data[at]; at++) {
    const each = Number(words?.data[at]);
    counts.set(each, (counts.get(each) ?? 0) + 1);
  }
  const values = Array.from(targets?.data ?? [], Number);
  return {
    counts,
    labels: targets?.type === 'float32' ? values.flatMap((value, at) => (value ? [at] : [])) : values,
  };
}

/** One pass over the training rows in random order, or as much of it as the bounds allow. */
async function trainingRowsOf(
  data: RunData,
  inputs: Inputs,
  classes: number,
): Promise<readonly LabeledWords[]> {
  const source = data.source({ seed: 'words', position: 0 });
  const count = Math.ceil(0.9 * (data.samples?.count ?? 0));
  const rows: LabeledWords[] = [];
  const wordsMax = Math.min(bagOfWords.wordsMax, bagOfWords.productsMax / classes);
  for (let words = 0; rows.length < count && words < wordsMax; words += 1 + (rows.at(-1)?.counts.size ?? 0)) {
    await source.fill(inputs);
    rows.push(rowOf(inputs));
  }
  return rows;
}

/** McNemar's test at 5 % with continuity correction, on each patient's sum of differences. */
function exceedsChance(differences: readonly number[]): boolean {
  const lead = differences.reduce((sum, each) => sum + each, 0);
  return lead - 1 > 1.96 * Math.sqrt(differences.reduce((sum, each) => sum + each ** 2, 0));
}

interface Comparison {
  /** Takes the model's logits of the next rows. */
  add(logits: Float32Array): void;
  /** `undefined` if no row has one of the peer's classes. */
  result(): BagOfWords | undefined;
}

/** `undefined` for other runs, and for a peer with fewer than two classes. Throws as reading the table does. */
export async function compareWithWords(
  { init, runModel }: Pick<OpenedRun, 'runModel'> & { readonly init: TrainingInit },
  request: Omit<EvaluationRequest, 'batch'>,
): Promise<Comparison | undefined> {
  const { run, directory, trainedOn: paths = init.data, unit = init.privacy?.guarantee.unit } = init;
  if (!textColumnOf(run.data) || paths.length === 0) return undefined;
  const [width, isMulti] = [classNamesOf(run.data)?.length ?? 0, isMultiLabel(run.data)];
  const { inputs } = runModel;
  const files = {
    paths,
    directory,
    unit,
    inputs,
    rules: new Map(),
    ignored: undefined,
    splitSeed: splitSeedOf(init),
  };
  const data = await readerOf(run.data).read(
    { ...dataSettingsOf(init), ...files, tokenizer: wordTokenizer, batch: 1 },
    run.data,
  );
  const shapes = Object.fromEntries(
    Object.entries(data.sampleShapes ?? {}).map(([name, shape]) => [name, [1, ...shape]]),
  );
  const { classes, logitsOf } = await fitWordModel(
    await trainingRowsOf(data, createInputs(inputs, shapes), width),
    isMulti,
  );
  if (classes.length < 2) return undefined;

  /** `logits` are those of `classes`. */
  function hitOf(logits: ArrayLike<number>, labels: readonly number[]): number {
    const values = Array.from(logits);
    if (isMulti)
      return Number(classes.every((label, at) => labels.includes(label) === (values[at] as number) > 0));
    return Number(classes[values.indexOf(Math.max(...values))] === labels[0]);
  }

  const rows: {
    readonly labels: readonly number[];
    readonly group: unknown;
    readonly hit: number;
    modelHit?: number;
  }[] = [];
  for await (const { inputs, groups } of await data.batches({ ...request, batch: 1 })) {
    const { counts, labels } = rowOf(inputs);
    rows.push({ labels, group: groups?.[0] ?? rows.length, hit: hitOf(logitsOf(counts), labels) });
  }
  let next = 0;
  return {
    add(logits) {
      for (let start = 0; start < logits.length; start += width) {
        const row = rows[next++];
        if (row)
          row.modelHit = hitOf(
            classes.map((label) => logits[start + label] as number),
            row.labels,
          );
      }
    },
    result() {
      const own = rows.filter(({ labels: [label = -1] }) => isMulti || classes.includes(label));
      if (own.length === 0 || next !== rows.length) return undefined;
      const totalsOf = (some: typeof rows): readonly [number, number] => [
        some.filter(({ hit }) => hit).length,
        some.filter(({ modelHit }) => modelHit).length,
      ];
      const [hits, modelHits] = totalsOf(own);
      const groups = Array.from(Map.groupBy(own, ({ group }) => group).values(), totalsOf);
      return {
        accuracy: hits / own.length,
        modelAccuracy: modelHits / own.length,
        samples: own.length,
        classes: classes.length,
        isBetter: exceedsChance(groups.map(([one, other]) => one - other)),
      };
    },
  };
}
