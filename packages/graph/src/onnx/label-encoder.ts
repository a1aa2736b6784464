import type { Attribute } from './model.ts';

/** Its LabelEncoder converts between strings and integers, as in models from scikit-learn. */
export const ml = { domain: 'ai.onnx.ml', version: 2 } as const;

export const texts = (value: readonly string[]): Attribute => ({ kind: 'texts', value });
