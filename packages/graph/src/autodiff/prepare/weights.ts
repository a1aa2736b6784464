/** Weights leave the graph: what trains and what is large becomes an input, its values one flat vector. */
import { createLayout } from '@murmuration/base';
import type { Model, Tensor, ValueInfo } from '../../onnx/model.ts';
import { type ParameterDeclaration, parametersKey } from '../../onnx/parameters.ts';
import { countOf } from '../../onnx/tensor-data.ts';
import { tensorPieces } from '../../onnx/tensor-pieces.ts';
import { inlineWeightsMax } from '../defaults.ts';
import { type AutodiffError, badRequest } from '../errors.ts';
import { type FrozenValues, type FrozenWeight, frozenKey, frozenValues } from '../frozen/frozen-weights.ts';
import { largestMagnitude } from '../frozen/largest-magnitude.ts';

/** A graph without large weights, and their values; parameters in the order of the list in its metadata. */
export interface WithoutWeights {
  readonly model: Model;
  /** Made when it is first read. */
  readonly parameters: Float32Array;
  /** The same values in pieces, for a model that is larger than the memory. The next piece may overwrite the last. */
  parameterPieces(): Iterable<Float32Array>;
  readonly frozen: FrozenValues;
}

/** Where the first value is that is no number, or infinite unless `mayBeInfinite`; −1 if there is none. */
function firstWrong(values: Float32Array, mayBeInfinite: boolean): number {
  const largest = largestMagnitude(values);
  const isRight = (value: number): boolean => (mayBeInfinite ? !Number.isNaN(value) : Number.isFinite(value));
  return isRight(largest) ? -1 : values.findIndex((value) => !isRight(value));
}

/** Throws for the first value that is no number, or is infinite where infinities are no use: a mask may have them. */
function checkValues(tensor: Tensor, trains: boolean): void {
  let offset = 0;
  for (const piece of tensorPieces(tensor)) {
    const wrong = firstWrong(piece, !trains);
    if (wrong >= 0) throw wrongValue(tensor.name, piece[wrong] as number, offset + wrong, trains);
    offset += piece.length;
  }
}

function wrongValue(name: string, value: number, index: number, trains: boolean): AutodiffError {
  const remedy = trains
    ? ` If it is a constant table, exclude it from training with the pattern !${name}`
    : '';
  return badRequest(
    `The weight ${name} contains ${value} at index ${index}, but must contain only ` +
      `${trains ? 'finite values' : 'numbers'}.${remedy}`,
    { name, index },
  );
}

/** The tensors' values one after another. */
function flatten(tensors: readonly Tensor[]): Float32Array {
  const { slots, length } = createLayout(tensors);
  const vector = new Float32Array(length);
  slots.forEach(({ offset }, index) => {
    vector.set(tensors[index]?.data as Float32Array, offset);
  });
  return vector;
}

const asInput = ({ name, type, shape }: Tensor): ValueInfo => ({ name, type, shape });

/**
 * Turns the declared initializers and all other large float32 ones into inputs. Declarations without an initializer
 * (adapters) come after the others; they are inputs already and have no values here. `list` says how a frozen weight is
 * stored. Throws `AutodiffError`
 * `bad-request` for a weight that holds NaN, or trains and is infinite.
 */
export function takeWeightsOut(
  model: Model,
  declarations: readonly ParameterDeclaration[],
  list: (tensor: Tensor) => FrozenWeight,
): WithoutWeights {
  const declared = new Set(declarations.map(({ name }) => name));
  const { initializers } = model.graph;
  const trained = initializers.filter(({ name }) => declared.has(name));
  const frozen = initializers.filter(
    ({ name, type, shape }) => type === 'float32' && countOf(shape) > inlineWeightsMax && !declared.has(name),
  );
  const leaving = new Set([...trained, ...frozen]);
  for (const tensor of trained) checkValues(tensor, true);
  // In one pass, since values may be read from disk each time.
  const listed = frozen.map((tensor) => {
    const weight = list(tensor);
    // Only finite values are given fewer bits.
    if (weight.bits === undefined) checkValues(tensor, false);
    return weight;
  });
  let parameters: Float32Array | undefined;
  return {
    model: {
      ...model,
      metadata: {
        ...model.metadata,
        [parametersKey]: JSON.stringify(declarations),
        ...(frozen.length > 0 ? { [frozenKey]: JSON.stringify(listed) } : {}),
      },
      graph: {
        ...model.graph,
        inputs: [...model.graph.inputs, ...trained.map(asInput), ...frozen.map(asInput)],
        initializers: initializers.filter((tensor) => !leaving.has(tensor)),
      },
    },
    get parameters() {
      parameters ??= flatten(trained);
      return parameters;
    },
    *parameterPieces() {
      for (const tensor of trained) yield* tensorPieces(tensor);
    },
    frozen: frozenValues(frozen),
  };
}
