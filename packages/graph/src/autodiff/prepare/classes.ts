import type { Model } from '../../onnx/model.ts';
import { readMetadata } from '../metadata.ts';

/** The metadata key under which a model with a cross-entropy says what targets may be, as JSON. */
export const classesKey = 'murmuration.classes';

/** The integers that `targets` may hold: from 0 to below `count`, and the one that does not count. */
export interface TargetClasses {
  readonly count: number;
  readonly ignore?: number;
  /** Of each class in the loss; absent if all count alike. */
  readonly weights?: readonly number[];
}

export const areClassWeights = (weights: unknown, count: unknown): boolean =>
  Array.isArray(weights) &&
  weights.length === count &&
  weights.every((weight) => Number.isFinite(weight) && weight > 0);

const isClasses = (value: unknown): value is TargetClasses => {
  const { count, ignore, weights } = (value ?? {}) as {
    count?: unknown;
    ignore?: unknown;
    weights?: unknown;
  };
  return (
    Number.isSafeInteger(count) &&
    (count as number) > 0 &&
    (ignore === undefined || Number.isSafeInteger(ignore)) &&
    (weights === undefined || areClassWeights(weights, count))
  );
};

/** What a training model's targets may be, if it says so. Throws `AutodiffError` `bad-request`. */
export const classesOf = (model: Model): TargetClasses | undefined =>
  readMetadata(model, { key: classesKey, expected: 'count and ignore', holds: isClasses });
