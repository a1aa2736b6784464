/**
 * The weights of a run that never train: inputs of its graph, listed in the graph's metadata, with their values in one
 * blob. There a weight has as many bits as the list says, in one part or several: its numbers, the scales of its
 * blocks, their zeros. The parts lie one after another in the order of the list, each at a multiple of four bytes.
 */

import type { ElementType, Model, Tensor } from '../../onnx/model.ts';
import { elementFormats } from '../../onnx/tensor-data.ts';
import { tensorPieces } from '../../onnx/tensor-pieces.ts';
import { blockLength } from '../defaults.ts';
import { type AutodiffError, badRequest } from '../errors.ts';
import { hasTexts, readMetadata } from '../metadata.ts';

/** The metadata key under which weights that are inputs and never train are listed, as JSON. */
export const frozenKey = 'murmuration.frozen';

/** Bits of a number; beside them, 8 and 4 have the scales of blocks. */
export const storedWidths = [16, 8, 4] as const;
export type StoredWidth = (typeof storedWidths)[number];

/** A weight that is an input and never trains. */
export interface FrozenWeight {
  readonly name: string;
  readonly shape: readonly number[];
  /** How it is stored; absent: as float32. */
  readonly bits?: StoredWidth;
}

/** Values of the weights that never train, one at a time: all of them as float32 may not fit into memory. */
export interface FrozenValues {
  /** Row by row, in `room` if it suits. Throws `AutodiffError` `bad-request` for a name that is not among them. */
  tensor(name: string, room?: Float32Array): Float32Array;
  /** The same, some whole rows at a time. The next piece may overwrite the last. */
  pieces?(name: string): Iterable<Float32Array>;
}

export const noSuchWeight = (name: string): AutodiffError =>
  badRequest(`expected the frozen weight ${name}, got none of that name`, { name });

/** The values of tensors where they lie. */
export function frozenValues(tensors: readonly Pick<Tensor, 'name' | 'data'>[] = []): FrozenValues {
  const known = new Map(tensors.map((tensor) => [tensor.name, tensor]));
  function find(name: string): (typeof tensors)[number] {
    const tensor = known.get(name);
    if (tensor) return tensor;
    throw noSuchWeight(name);
  }
  return {
    tensor: (name) => find(name).data as Float32Array,
    pieces(name) {
      const tensor = find(name);
      return 'shape' in tensor ? tensorPieces(tensor as Tensor) : [tensor.data as Float32Array];
    },
  };
}

/**
 * Whether a weight of this shape can be stored so: blocks do not cross rows, and half a row of 4 bits has whole ones.
 */
export function canStore(shape: readonly number[], bits: StoredWidth): boolean {
  const row = shape.at(-1) ?? 1;
  return shape.length > 1 && (bits === 16 || row % (bits === 8 ? blockLength : 2 * blockLength) === 0);
}

const isFrozenWeight = (entry: unknown): entry is FrozenWeight => {
  const { shape, bits } = entry as { readonly shape?: unknown; readonly bits?: unknown };
  return (
    hasTexts(entry, 'name') &&
    Array.isArray(shape) &&
    (bits === undefined ||
      (storedWidths.includes(bits as StoredWidth) && canStore(shape, bits as StoredWidth)))
  );
};

const isFrozenList = (value: unknown): value is readonly FrozenWeight[] =>
  Array.isArray(value) && value.every(isFrozenWeight);

/**
 * The weights that are inputs and never train, in the order in which they lie in their blob. Throws `AutodiffError`
 * `bad-request` unless each is a float32 input of the listed shape, stored in a way that is known.
 */
export function frozenOf(model: Model): readonly FrozenWeight[] {
  const expected = 'a list of weights with name, shape and perhaps bits (16, 8 or 4)';
  const list = readMetadata(model, { key: frozenKey, expected, holds: isFrozenList }) ?? [];
  const inputs = new Map(model.graph.inputs.map((input) => [input.name, input]));
  for (const { name, shape } of list) {
    const input = inputs.get(name);
    if (input?.type !== 'float32' || input.shape?.join() !== shape.join())
      throw badRequest(
        `metadata ${frozenKey}: expected ${name} to be a float32 input of shape [${shape}], ` +
          `got ${input ? `${input.type} [${input.shape}]` : 'no such input'}`,
        { name },
      );
  }
  return list;
}

/** A stretch of the blob that is one tensor. */
export interface StoredPart {
  /** The input that it is fed to where a graph reads weights as they are stored. */
  readonly name: string;
  readonly type: ElementType;
  readonly shape: readonly number[];
  readonly offset: number;
  readonly bytes: number;
}

const withRows = (shape: readonly number[], row: number): readonly number[] => [...shape.slice(0, -1), row];

/** What a weight consists of; the name of the first part is the weight's own where it is stored as float32. */
function piecesOf({
  name,
  shape,
  bits,
}: FrozenWeight): readonly Pick<StoredPart, 'name' | 'type' | 'shape'>[] {
  const row = shape.at(-1) ?? 1;
  const blocks = withRows(shape, row / blockLength);
  const scales = { name: `${name}:scales`, type: 'float16', shape: blocks } as const;
  switch (bits ?? 32) {
    case 32:
      return [{ name, type: 'float32', shape }];
    case 16:
      return [{ name: `${name}:numbers`, type: 'float16', shape }];
    case 8:
      return [{ name: `${name}:numbers`, type: 'int8', shape }, scales];
    case 4:
      return [
        { name: `${name}:numbers`, type: 'uint8', shape: withRows(shape, row / 2) },
        scales,
        { name: `${name}:zeros`, type: 'uint8', shape: blocks },
      ];
  }
}

/** Where the parts of each weight lie, and how long the blob is. */
export interface StoredLayout {
  readonly parts: ReadonlyMap<string, readonly StoredPart[]>;
  readonly bytes: number;
}

const alignment = 4;

export function storedLayout(weights: readonly FrozenWeight[]): StoredLayout {
  const parts = new Map<string, readonly StoredPart[]>();
  let end = 0;
  for (const weight of weights)
    parts.set(
      weight.name,
      piecesOf(weight).map((piece): StoredPart => {
        const offset = Math.ceil(end / alignment) * alignment;
        const bytes = piece.shape.reduce((product, size) => product * size, elementFormats[piece.type].bytes);
        end = offset + bytes;
        return { ...piece, offset, bytes };
      }),
    );
  return { parts, bytes: Math.ceil(end / alignment) * alignment };
}
