/** Frozen matrices as products in 8-bit integers read them: one copy for the forward pass, one for the backward pass. */
import {
  type FrozenWeight,
  frozenOf,
  type IntegerMatrix,
  quantizingGraph,
  readStored,
  storedLayout,
  withIntegerProducts,
} from '@murmuration/autodiff';
import type { Model } from '@murmuration/onnx';
import type { Tensor } from 'onnxruntime-node';
import { createTensor } from '../runtime/load-runtime.ts';
import { createInPlaceSession } from '../runtime/session.ts';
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
  threads: number,
): Promise<Record<string, Tensor>> {
  const partsOf = ({ weight }: IntegerMatrix): readonly string[] =>
    (storedLayout([weight]).parts.get(weight.name) ?? []).map(({ name }) => name);
  const kinds = Map.groupBy(
    matrices,
    ({ weight, transposed }) => `${weight.shape} ${weight.bits} ${transposed}`,
  );
  const feeds: Record<string, Tensor> = {};
  for (const alike of kinds.values()) {
    const first = alike[0] as IntegerMatrix;
    const model = readStored(quantizingGraph(first), [first.weight]);
    const session = await createInPlaceSession(model, threads, {}, { optimize: false });
    for (const matrix of alike) {
      const { from, to } = matrix;
      const stored = partsOf(matrix).map((name) => frozen.feeds[name] as Tensor);
      const numbers = createTensor('int8', new Int8Array(from * to), [from, to]);
      const scales = createTensor('float32', new Float32Array(to), [to]);
      await session.run(
        Object.fromEntries(partsOf(first).map((name, index) => [name, stored[index] as Tensor])),
        { scales, numbers },
      );
      feeds[matrix.numbers] = numbers;
      feeds[matrix.scales] = scales;
    }
    await session.release();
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
  const { runModel, packed, frozen, threads, integerBytesMax } = init;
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
      return { model, feeds: Object.assign(feeds, await quantizeMatrices(missing, frozen, threads)) };
    },
  };
}
