import { KiB, MiB, second } from '@murmuration/base';

/** Windows per slice of an evaluation are those of a training batch, but at most so many. */
export const evaluationBatchMax = 16;

/**
 * An exact AUC needs every score: 256 MiB for ImageNet's 50,000 × 1,000, or for a million rows of 67 classes. A binary
 * classifier has one score per row. There is no AUC beyond.
 */
export const aucScoresMax: number = 2 ** 26;

/** A confusion matrix of so many classes is 2 MB of JSON. There is none beyond. */
export const confusionClassesMax = 1_024;

/** The most frequent errors that a result lists, for matrices that are too large to read. */
export const topConfusionsMax = 10;

/**
 * A run's evaluation sets take thousands of short passes. So many are made between two inner steps as take about one step of
 * a small model: training goes on at half its speed meanwhile.
 */
export const evaluationSliceMs = 50;

/** Longest continuation of one `generate`. */
export const generateBytesMax: number = 64 * KiB;

/**
 * An inspection of a file ends after this long. To check each weight by itself takes two to four forward passes, many
 * more at kinks: about 670 for the 272 weights of a transformer with 30 layers.
 */
export const inspectionTimeoutMs: number = 30 * 60 * second;

/** Steps that an inspection times, after a first one; no other one begins after so long. */
export const inspectionSteps = 3;
export const inspectionStepsMs: number = 2 * second;

/** However little time there is for gradients: two runs compare all of them at once. */
export const inspectionRunsMin = 2;

/** An inspection tells its progress at most this often. */
export const inspectionProgressMs = 100;

/** Of text, so much is read to take the first samples of a model that is inspected. */
export const inspectedTextBytesMax: number = 4 * MiB;

/** Of the micro-batches that a peer trains on, as many again show what others' deltas do to its loss: some 3 % of the time. */
export const scoringShare: number = 1 / 32;
/** More make an effect hardly clearer: what a delta would do by chance stays the same. */
export const scoringBatchesMax = 32;

/** Protobuf ends at 2 GiB, of which the graph and a tokenizer take some megabytes. */
export const onnxWeightsBytesMax: number = 2 ** 31 - 48e6;

/** A trainer's gradient is read in such pieces, so that only the sum takes memory. */
export const gradientPieceValues: number = 2 ** 20;

/** A base model's prediction counts as an ability from this probability on. */
export const confidenceMin = 0.5;

/** `kept` compares each token to which the base model gives at least this probability. */
export const likelyMin = 1e-4;

/** Intervals are asymptotic, and mean nothing for fewer independent samples. A calibration curve has a group for so many. */
export const intervalUnitsMin = 10;

/** Deciles, as is usual in clinical studies. */
export const calibrationGroupsMax = 10;

/** A point of a calibration curve averages at least so many patients, so that it shows none of them. */
export const calibrationUnitsMin = 5;

/** A ROC curve is part of each status and stored report: so many segments are 700 bytes. */
export const rocSegments = 50;

/** A logistic regression converges in about 7 steps, or in a few dozen near separation. */
export const newtonStepsMax = 100;

/** Permutations of each column: scikit-learn's default. */
export const importanceRepeats = 5;

/** Importance is measured on a sample of the rows, so that it takes seconds: at most so many rows, cells and input values. */
export const importanceRowsMax = 10_000;
export const importanceCellsMax = 200_000;
export const importanceValuesMax: number = 2 ** 23;

/** The work for one row grows with the square of the columns. A wider table gets no importances. */
export const importanceColumnsMax = 500;

/** Rows in one forward pass: enough to hide the cost of the call. */
export const importanceBatch = 256;

/** Rows in a batch of a secure sum. It is fixed, since the rounding of the loss depends on it. */
export const summedBatchRows = { table: 256, text: 4 } as const;
/** A classifier's summed rows are replayed in memory, at about 100 bytes each. More get only the loss. */
export const summedRowsMax: number = 2 ** 23;

/** Tokens to which a shorter sequence is padded for a trainer: a GPU computes fewer no faster. */
export const paddedWidthMin = 32;

/** Conversations are evaluated together once they fill a few packed passes. */
export const joinedTokensMin = 640;

/**
 * Recitation, in bits (`own-text/passages.ts`). A span is about five rare English words, a passage about 25 words. No token
 * counts for more than `token`, so that no lucky guess makes a span.
 */
export const recitedBits = { span: 48, passage: 256, token: 12 } as const;

/** Of a passage's bits, in place of a span. The goldfish loss trains on 0.75 of them. */
export const recitedShareMin = 0.6;

/** The n-gram model's longest context. Text of `copyTokens` that occurs up to `copiesMax` times is a copy, beyond that a pattern. */
export const nGrams = { context: 3, copyTokens: 12, copiesMax: 4 } as const;

/** So many characters in a row that stand earlier in a sample may be copied. One character may take three tokens. */
export const copied = { characters: 3, tokensMax: 10 } as const;

/**
 * A model recites if it completes this share of the training passages, this many times the held-out share, and chance would
 * explain that with at most this probability. A check doubles its passages while only chance is in doubt.
 */
export const reciting = {
  shareMin: 0.15,
  ratioMin: 2,
  chanceMax: 0.000_5,
  /** Held-out passages that are assumed where there are fewer: three of three are then significant. */
  controlsMin: 24,
  passagesMin: 16,
  passagesMax: 64,
} as const;

/** A generated answer is cut at this multiple of the reference's tokens, and some more: base models ramble. */
export const answerLength = { factor: 1.5, spare: 4 } as const;

/** The baseline of a text classifier. The maxima keep it to a few seconds and about 100 MB. */
export const bagOfWords = {
  epochs: 10,
  learningRate: 2,
  /** The constant feature. Rows have length 1, so a value of 1 would make the steps noisy. */
  intercept: 0.2,
  /** Different words of each row, summed over the training rows; and those × classes. */
  wordsMax: 500_000,
  productsMax: 40_000_000,
  weightsMax: 2 ** 23,
} as const;
