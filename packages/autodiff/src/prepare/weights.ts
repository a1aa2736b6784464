/** Weights leave the graph: what trains and what is large becomes an input, its values one flat vector. */
import { createLayout } from '@murmuration/base';
import {
  countOf,
  type Model,
  type ParameterDeclaration,
  parametersKey,
  type Tensor,
  type ValueInfo,
} from '@murmuration/onnx';
import { inlineWeightsMax } from '../defaults.ts';
import { AutodiffError } from '../errors.ts';
import { largestMagnitude } from '../frozen/block-values.ts';
import { type FrozenValues, type FrozenWeight, frozenKey, frozenValues } from '../frozen/frozen-weights.ts';

/** A graph without large weights, and their values; parameters in the order of the list in its metadata. */
export interface WithoutWeights {
  readonly model: Model;
  readonly parameters: Float32Array;
  readonly frozen: FrozenValues;
}

/** Where the first value is that is no number, or infinite unless `mayBeInfinite`; −1 if there is none. */
function firstWrong(values: Float32Array, mayBeInfinite: boolean): number {
  const largest = largestMagnitude(values);
  const isRight = (value: number): boolean => (mayBeInfinite ? !Number.isNaN(value) : Number.isFinite(value));
  return isRight(largest) ? -1 : values.findIndex((value) => !isRight(value));
}

/** Throws for the first value that is no number, or is infinite where infinities are no use: a mask may have them. */
function checkValues({ name, data }: Tensor, trains: boolean): void {
  const values = data as Float32Array;
  const wrong = firstWrong(values, !trains);
  if (wrong < 0) return;
  const remedy = trains
    ? ` If it is a constant table, exclude it from training with the pattern !${name}`
    : '';
  throw new AutodiffError(
    `The weight ${name} contains ${values[wrong]} at index ${wrong}, but must contain only ` +
      `${trains ? 'finite values' : 'numbers'}.${remedy}`,
    { code: 'bad-request', name, index: wrong },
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
  list = (tensor: Tensor): FrozenWeight => ({ name: tensor.name, shape: tensor.shape }),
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
    parameters: flatten(trained),
    frozen: frozenValues(frozen),
  };
}
