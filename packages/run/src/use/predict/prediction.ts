import type { StateChoice } from '@murmuration/peer';

/** The options of `predict`. */
export interface PredictOptions extends Pick<StateChoice, 'best' | 'round' | 'personal'> {
  readonly directory: string;
  /** Tables, images, recordings, or folders of them. They need no labels. */
  readonly data: readonly string[];
  /** The columns of a table to copy to each row; by default its identifiers, or else the row number. */
  readonly id?: readonly string[] | undefined;
  /** The column that a text classifier reads, if it has another name than in training. */
  readonly field?: string | undefined;
  /** Columns whose values are right, although they are far from what the schema expects. */
  readonly confirmScale?: readonly string[] | undefined;
  readonly threads?: number;
}

/**
 * Cells by column: the identifiers as text, `prediction`, a classifier's `probability_CLASS`, a table's `missing_inputs`,
 * and `problem`. A speech model gives a row for each segment, with `file`, and `start` and `end` in seconds. The predictions of a sample that cannot be read are `null`.
 */
export type PredictedRow = Readonly<Record<string, string | number | null>>;

/** The row counts and warnings of `predict`. */
export interface PredictionSummary {
  /** The certified round whose model predicted. */
  readonly round: number;
  /** All rows, and those of them without a prediction. */
  readonly rows: number;
  readonly failed: number;
  /** To show to the user, such as that a column seems to have another unit than in training. */
  readonly warnings: readonly string[];
}

export type RowsListener = (rows: readonly PredictedRow[], columns: readonly string[]) => unknown;
