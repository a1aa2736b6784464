import { createLayout, createRandom, type Random } from '@murmuration/base';
import { pieceValues, rankMax } from './defaults.ts';
import { OnnxError } from './errors.ts';
import type { Model } from './model.ts';
import { countOf } from './tensor-data.ts';

/** How a parameter's first values are drawn, exact on every platform; or `given`: they come from elsewhere. */
export type InitialDistribution =
  | { readonly kind: 'uniform'; readonly limit: number }
  | { readonly kind: 'constant'; readonly value: number }
  | { readonly kind: 'given' };

/**
 * How a parameter changes when the optimizer does not move it: a running mean of what batches show (batch
 * normalization). Its "gradient" is its difference to the batch's value, and a step does
 * value ← value − (1 − momentum) · gradient, outside of clipping and weight decay.
 */
export interface AverageUpdate {
  readonly kind: 'average';
  /** In [0, 1). */
  readonly momentum: number;
}

/** One parameter of a training model: a float32 input of the graph. */
export interface ParameterDeclaration {
  readonly name: string;
  readonly shape: readonly number[];
  readonly initial: InitialDistribution;
  /** Whether weight decay applies. */
  readonly decays: boolean;
  /** Unless given, the optimizer moves it. */
  readonly update?: AverageUpdate;
  /** False for a matrix at the network's border (an embedding, an output layer), which Muon leaves to AdamW. */
  readonly hidden?: boolean;
}

/** The metadata key under which a training model lists its parameters, as JSON. */
export const parametersKey = 'murmuration.parameters';

function isAverage(value: unknown): boolean {
  const { kind, momentum } = (value ?? {}) as { kind?: unknown; momentum?: unknown };
  return kind === 'average' && typeof momentum === 'number' && momentum >= 0 && momentum < 1;
}

function isDeclaration(value: unknown): value is ParameterDeclaration {
  const { name, shape, initial, decays, update, hidden } = (value ?? {}) as Partial<
    Record<keyof ParameterDeclaration, unknown>
  >;
  const { kind, limit, value: constant } = (initial ?? {}) as Record<string, unknown>;
  const shapeHolds =
    Array.isArray(shape) &&
    shape.length <= rankMax &&
    shape.every((dimension) => Number.isSafeInteger(dimension) && dimension > 0);
  const initialHolds =
    (kind === 'uniform' && Number.isFinite(limit) && (limit as number) >= 0) ||
    (kind === 'constant' && Number.isFinite(constant)) ||
    kind === 'given';
  const flagsHold = typeof decays === 'boolean' && (hidden === undefined || typeof hidden === 'boolean');
  const namedAndFilled = typeof name === 'string' && name !== '' && shapeHolds && initialHolds;
  return namedAndFilled && flagsHold && (update === undefined || isAverage(update));
}

/**
 * The parameters that a training model declares, in the order in which they lie in the flat vector.
 * Throws `OnnxError` `bad-parameters` unless each is a float32 input of the declared shape.
 */
export function parametersOf(model: Model): ParameterDeclaration[] {
  const bad = (expected: string): never => {
    throw new OnnxError(`metadata ${parametersKey}: expected ${expected}`, { code: 'bad-parameters' });
  };
  const json = model.metadata[parametersKey];
  if (json === undefined) return bad('a list of parameters, got none');
  let list: unknown;
  try {
    list = JSON.parse(json);
  } catch {
    return bad('JSON');
  }
  if (!Array.isArray(list) || list.length === 0) return bad('a list of parameters');
  const inputs = new Map(model.graph.inputs.map((input) => [input.name, input]));
  const seen = new Set<string>();
  return list.map((declaration: unknown, index) => {
    if (!isDeclaration(declaration))
      return bad(
        `entry ${index} to have a name, a shape, an initial distribution, decays, and no other update than 'average'`,
      );
    const input = inputs.get(declaration.name);
    const sameShape = input?.shape?.join() === declaration.shape.join();
    if (input?.type !== 'float32' || !sameShape)
      bad(`${declaration.name} to be a float32 input of shape [${declaration.shape}]`);
    if (seen.has(declaration.name)) bad(`each name once, got ${declaration.name} twice`);
    seen.add(declaration.name);
    const { name, shape, initial, decays, update, hidden } = declaration;
    return {
      name,
      shape,
      initial,
      decays,
      ...(update && { update: { kind: update.kind, momentum: update.momentum } }),
      ...(hidden !== undefined && { hidden }),
    };
  });
}

/**
 * The first values of all parameters in declaration order, piece by piece: each parameter drawn from its own stream of
 * `seed`, rounded to float32 once, so that every platform gets the same bits. Throws `OnnxError` `bad-parameters` when
 * one's values are given elsewhere.
 */
export function* initialPieces(
  declarations: readonly ParameterDeclaration[],
  seed: string,
): Generator<Float32Array> {
  const random = createRandom(seed);
  for (const { name, shape, initial } of declarations) {
    if (initial.kind === 'given')
      throw new OnnxError(
        `parameter ${name}: cannot be initialized from a seed, since its initial values come from a file`,
        {
          code: 'bad-parameters',
          name,
        },
      );
    const stream = random.fork(name);
    for (let left = countOf(shape); left > 0; left -= pieceValues) {
      const values = new Float32Array(Math.min(left, pieceValues));
      yield initial.kind === 'constant' ? values.fill(initial.value) : uniform(values, initial.limit, stream);
    }
  }
}

function uniform(values: Float32Array, limit: number, stream: Random): Float32Array {
  for (let i = 0; i < values.length; i++) values[i] = limit * (2 * stream.unit() - 1);
  return values;
}

/** The values of `initialPieces` as one flat vector. */
export function initializeParameters(
  declarations: readonly ParameterDeclaration[],
  seed: string,
): Float32Array {
  const vector = new Float32Array(createLayout(declarations).length);
  let offset = 0;
  for (const piece of initialPieces(declarations, seed)) {
    vector.set(piece, offset);
    offset += piece.length;
  }
  return vector;
}
