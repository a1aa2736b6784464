/** The input tensors of a model: their values, and their shapes for a batch. */
import { EngineError } from '@murmuration/base';
import type { ValueInfo } from '@murmuration/graph';
import type { ArrayType } from '../arrays/npy.ts';
import { inputValuesMax } from '../defaults.ts';

/** Values of an input, row-major; bool is 0 or 1 in bytes. */
export type InputArray = Float32Array | BigInt64Array | Int32Array | Uint8Array;

/** One input's values with their shape; the first dimension counts the samples. */
export interface InputValues {
  readonly type: ArrayType;
  readonly shape: readonly number[];
  readonly data: InputArray;
}

/** Values by input name. */
export type Inputs = Readonly<Record<string, InputValues>>;

const arrayTypes: Readonly<Record<ArrayType, (length: number) => InputArray>> = {
  float32: (length) => new Float32Array(length),
  int64: (length) => new BigInt64Array(length),
  int32: (length) => new Int32Array(length),
  uint8: (length) => new Uint8Array(length),
  bool: (length) => new Uint8Array(length),
};

/** Whether values of a graph's type can be fed. */
export const isArrayType = (type: string): type is ArrayType => Object.hasOwn(arrayTypes, type);

/** The type of a model's input. Throws `EngineError` `bad-graph` unless values of that type can be fed. */
export function arrayTypeOf({ name, type }: ValueInfo): ArrayType {
  if (isArrayType(type)) return type;
  throw new EngineError(
    `Model input ${name} has the unsupported type ${type}. ` +
      'Export the model with float32, int64, int32, uint8 or bool inputs.',
    { code: 'bad-graph', input: name },
  );
}

/** Zeros for an input of a type and shape. Throws `EngineError` `bad-samples` for more values than `inputValuesMax`. */
export function createInput(type: ArrayType, shape: readonly number[]): InputValues {
  const length = shape.reduce((product, size) => product * size, 1);
  if (!(length <= inputValuesMax))
    throw new EngineError(
      `An input of shape [${shape}] exceeds the limit of ${inputValuesMax} values. ` +
        'Use a smaller batch or smaller samples.',
      {
        code: 'bad-samples',
        shape,
      },
    );
  return { type, shape, data: arrayTypes[type](length) };
}

/** Zeros for a model's inputs. Throws as `arrayTypeOf` and `createInput`. */
export const createInputs = (inputs: readonly ValueInfo[], shapes: SizedInputs['shapes']): Inputs =>
  Object.fromEntries(
    inputs.map((each) => [each.name, createInput(arrayTypeOf(each), shapes[each.name] ?? [])]),
  );

/** Zeros in the shapes of some inputs, or for another number of samples. */
export const inputsLike = (inputs: Inputs, samples?: number): Inputs =>
  Object.fromEntries(
    Object.entries(inputs).map(([name, { type, shape }]) => [
      name,
      createInput(type, samples === undefined ? shape : [samples, ...shape.slice(1)]),
    ]),
  );

/** Inputs as declared, with numbers for their symbols. */
export interface SizedInputs {
  readonly shapes: Readonly<Record<string, readonly number[]>>;
  /** The number of each symbol. */
  readonly sizes: Readonly<Record<string, number>>;
}

/**
 * Gives a model's data inputs the shapes [batch, …sample]. Throws `EngineError` `bad-samples` for an input without
 * samples, a declared shape that differs, or a symbol that stands for two sizes.
 */
export function sizeInputs(
  declared: readonly ValueInfo[],
  batch: number,
  sampleShapes: Readonly<Record<string, readonly number[]>>,
): SizedInputs {
  const sizes: Record<string, number> = {};
  const shapes = declared.map(({ name, shape }): [string, readonly number[]] => {
    const bad = (expected: string, got: string): never => {
      throw new EngineError(`The data do not match model input ${name}: expected ${expected}, got ${got}.`, {
        code: 'bad-samples',
        input: name,
      });
    };
    const sample = Object.hasOwn(sampleShapes, name) ? sampleShapes[name] : undefined;
    if (!sample) return bad('samples with that name', `${Object.keys(sampleShapes).join(', ') || 'none'}`);
    const actual = [batch, ...sample];
    if (shape && shape.length !== actual.length) bad(`shape [${shape}]`, `[${actual}]`);
    shape?.forEach((dimension, axis) => {
      const size = actual[axis] as number;
      const wanted = typeof dimension === 'number' ? dimension : (sizes[dimension] ?? size);
      if (wanted !== size) bad(`${wanted} as dimension ${axis} of [${shape}]`, `${size} in [${actual}]`);
      if (typeof dimension === 'string' && dimension !== '?') sizes[dimension] = size;
    });
    return [name, actual];
  });
  return { shapes: Object.fromEntries(shapes), sizes };
}
