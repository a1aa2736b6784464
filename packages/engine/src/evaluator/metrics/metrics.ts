import type { Uncertainty } from '@murmuration/base/metrics';

/** Of a binary classifier, where the outcome is the second class, and of a regression with one output. */
interface Calibration {
  /** Of the outcome on the prediction, in a logistic or linear regression. `null` where no finite slope fits best. */
  readonly calibrationSlope?: number | null;
  /** With the slope fixed at 1: positive if the predictions are too low. */
  readonly calibrationIntercept?: number | null;
  readonly meanPredicted?: number | null;
  readonly meanObserved?: number | null;
}

/** Metrics of a classifier, as scikit-learn defines them. `null` stands for an undefined value. */
export interface Classification extends Calibration, Uncertainty {
  readonly accuracy: number;
  /** The mean recall of the classes that occur in the data. */
  readonly balancedAccuracy: number;
  /** With two classes that of the second, else the macro average over the classes that occur or are predicted. */
  readonly f1: number;
  /**
   * Area under the ROC curve; with more than two classes the macro average, one-vs-rest, over the classes that occur.
   * `null` if `aucOmitted`.
   */
  readonly auc: number | null;
  /** The data have a single class, or samples × classes exceeds 2²⁶. */
  readonly aucOmitted?: 'one-class' | 'too-many-scores';
  /** The mean squared error of the probability; with more than two classes summed over them. Absent beyond 2²⁶ scores. */
  readonly brier?: number | null;
  /** The run's class names, or the indices if it has none. The lists below are in this order. */
  readonly classes: readonly string[];
  readonly precision: readonly (number | null)[];
  readonly recall: readonly (number | null)[];
  /** Samples per class, without those whose target is ignored or masked. */
  readonly support: readonly number[];
  /** `confusion[actual][predicted]`; `null` with more than 1,024 classes. */
  readonly confusion: readonly (readonly number[])[] | null;
  /** The ten largest counts off the diagonal, largest first. */
  readonly topConfusions: readonly {
    readonly actual: string;
    readonly predicted: string;
    readonly count: number;
  }[];
}

/** Metrics of a classifier with several labels for a sample, as scikit-learn defines them, at the threshold 0.5. */
export interface MultiLabel
  extends Pick<Classification, 'classes' | 'precision' | 'recall' | 'support'>,
    Uncertainty {
  /** Exact match: the share of samples whose labels are all right. */
  readonly accuracy: number;
  /** The macro average over all labels. One that neither occurs nor is predicted counts as 0. */
  readonly f1: number;
  readonly microF1: number;
}

/** Metrics of a regression, as scikit-learn defines them: averages over the outputs, in the label's unit. */
export interface Regression extends Calibration, Uncertainty {
  readonly rmse: number;
  readonly mae: number;
  /** `null` for a single sample. */
  readonly r2: number | null;
}

/** Permutation importance of a table's columns. */
export interface Importance {
  /** The rows that it was measured on: a random sample of a large table. */
  readonly samples: number;
  readonly repeats: number;
  /** The rise of the loss: its mean and standard deviation over the repeats. Largest first. */
  readonly columns: readonly { readonly name: string; readonly mean: number; readonly std: number }[];
}
