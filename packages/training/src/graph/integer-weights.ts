/** Frozen matrices as products in 8-bit integers read them: one copy for the forward pass, one for the backward pass. */

import {
  type FrozenWeight,
  frozenOf,
  type IntegerMatrix,
  type Model,
  quantizedMatrices,
  withIntegerProducts,
} from '@murmuration/graph';
import type { Tensor } from 'onnxruntime-node';
import { createTensor } from '../runtime/load-runtime.ts';
import type { FrozenWeights } from './frozen-weights.ts';
import type { PackedModel } from './packed-model.ts';
import type { ProgramInit } from './program.ts';

export interface IntegerWeights {
  /** Memory that the copies take. */
  readonly bytes: number;
  /** The model with integer products, and the inputs that they add. */
  readBy(model: Model): Promise<{ readonly model: Model; readonly feeds: Readonly<Record<string, Tensor>> }>;
}

/** Returns numbers and scales by the names of their inputs. */
async function quantizeMatrices(
  matrices: readonly IntegerMatrix[],
  frozen: FrozenWeights,
): Promise<Record<string, Tensor>> {
  // Loads the blob, which each step reads anyway. Otherwise it would be hashed twice.
  if (matrices.length > 0) void frozen.feeds;
  const feeds: Record<string, Tensor> = {};
  for (const { matrix, numbers, scales } of quantizedMatrices(matrices, frozen)) {
    feeds[matrix.numbers] = createTensor('int8', numbers, [matrix.from, matrix.to]);
    feeds[matrix.scales] = createTensor('float32', scales, [matrix.to]);
    await new Promise((resume) => setImmediate(resume));
  }
  return feeds;
}

/**
 * Matrices that are stored on at most 8 bits. The output head stays float32: rounding the logits' gradient drops its many
 * small probabilities, which turned SmolLM2's gradient by 33 degrees instead of 7.
 */
const isQuantized = ({ shape, bits }: FrozenWeight, vocabulary: number): boolean =>
  (bits ?? 32) <= 8 && shape.length === 2 && !shape.includes(vocabulary);

/** All programs of a model read the same copies. */
const copies = new WeakMap<FrozenWeights, Record<string, Tensor>>();

/** Has no matrices where they would take more than `integerBytesMax`. */
export function createIntegerWeights(
  init: ProgramInit & { readonly packed: PackedModel; readonly integerBytesMax: number },
): IntegerWeights {
  const { runModel, packed, frozen, integerBytesMax } = init;
  const all = frozenOf(runModel.model).filter((weight) => isQuantized(weight, packed.vocabulary));
  const bytes = all.reduce((sum, { shape: [rows = 0, columns = 0] }) => sum + 2 * rows * columns, 0);
  if (bytes > integerBytesMax) return { bytes: 0, readBy: async (model) => ({ model, feeds: {} }) };
  const feeds = copies.get(frozen) ?? {};
  copies.set(frozen, feeds);
  return {
    bytes,
    async readBy(given) {
      const { model, matrices } = withIntegerProducts(given, all);
      const missing = matrices.filter(({ numbers }) => !Object.hasOwn(feeds, numbers));
      return { model, feeds: Object.assign(feeds, await quantizeMatrices(missing, frozen)) };
    },
  };
}
