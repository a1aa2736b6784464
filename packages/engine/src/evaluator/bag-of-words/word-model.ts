/** Logistic regression on TF-IDF, as scikit-learn's `TfidfVectorizer(sublinear_tf=True)` defines that, fitted by SGD. */
import { createPermutation } from '@murmuration/base';
import { bagOfWords } from '../defaults.ts';

export interface LabeledWords {
  /** How often each word occurs. */
  readonly counts: ReadonlyMap<number, number>;
  readonly labels: readonly number[];
}

interface WordModel {
  /** The labels that occur in the training rows. */
  readonly classes: readonly number[];
  /** For each of `classes`. */
  logitsOf(counts: LabeledWords['counts']): Float32Array;
}

/** Each feature's first weight, and its value. The first feature is the intercept. */
type Features = readonly (readonly [start: number, value: number])[];

function toProbabilities(logits: Float32Array, isMultiLabel: boolean): Float32Array {
  if (isMultiLabel) return logits.map((logit) => 1 / (1 + Math.exp(-logit)));
  const max = logits.reduce((most, logit) => Math.max(most, logit));
  const odds = logits.map((logit) => Math.exp(logit - max));
  const sum = odds.reduce((all, one) => all + one);
  return odds.map((one) => one / sum);
}

export async function fitWordModel(rows: readonly LabeledWords[], isMultiLabel: boolean): Promise<WordModel> {
  const classes = [...new Set(rows.flatMap(({ labels }) => labels))];
  const width = classes.length;
  const frequencies = new Map<number, number>();
  for (const { counts } of rows)
    for (const word of counts.keys()) frequencies.set(word, (frequencies.get(word) ?? 0) + 1);
  const vocabulary = new Map(
    [...frequencies]
      .sort((one, other) => other[1] - one[1])
      .slice(0, bagOfWords.weightsMax / width)
      .map(([word, count], at) => [
        word,
        { start: (at + 1) * width, idf: 1 + Math.log((1 + rows.length) / (1 + count)) },
      ]),
  );
  const weights = new Float32Array((vocabulary.size + 1) * width);

  function featuresOf(counts: LabeledWords['counts']): Features {
    const known = [...counts].flatMap(([word, count]) => {
      const { start, idf = 0 } = vocabulary.get(word) ?? {};
      return start === undefined ? [] : [[start, (1 + Math.log(count)) * idf] as const];
    });
    const norm = Math.sqrt(known.reduce((sum, [, value]) => sum + value ** 2, 0));
    return [[0, bagOfWords.intercept], ...known.map(([start, value]) => [start, value / norm] as const)];
  }

  function logitsAt(features: Features): Float32Array {
    const logits = new Float32Array(width);
    for (const [start, value] of features)
      for (let at = 0; at < width; at++) (logits[at] as number) += value * (weights[start + at] as number);
    return logits;
  }

  const features = rows.map(({ counts }) => featuresOf(counts));
  for (let epoch = 0; epoch < bagOfWords.epochs; epoch++) {
    const permute = createPermutation(rows.length, `words/${epoch}`);
    const rate = bagOfWords.learningRate * (1 - epoch / bagOfWords.epochs);
    for (const index of rows.keys()) {
      const row = permute(index);
      const errors = toProbabilities(logitsAt(features[row] as Features), isMultiLabel);
      for (const label of rows[row]?.labels ?? []) (errors[classes.indexOf(label)] as number) -= 1;
      for (const [start, value] of features[row] as Features)
        for (let at = 0; at < width; at++)
          (weights[start + at] as number) -= rate * value * (errors[at] as number);
    }
    // The engine answers other calls between epochs.
    await new Promise((resolve) => setImmediate(resolve));
  }
  return { classes, logitsOf: (counts) => logitsAt(featuresOf(counts)) };
}
