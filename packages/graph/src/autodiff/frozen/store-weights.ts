/** Frozen weights to the bytes of their blob and back. */

import { fromHalves, toHalves } from '@murmuration/base';
import { rawBytes } from '../../onnx/tensor-data.ts';
import { badRequest } from '../errors.ts';
import { fromBytes, fromNibbles, toBytes, toNibbles } from './block-values.ts';
import {
  type FrozenValues,
  type FrozenWeight,
  noSuchWeight,
  type StoredPart,
  storedLayout,
} from './frozen-weights.ts';

/**
 * Two numbers of 4 bits in each byte: of a row's first half the lower ones, of its second half the upper ones. So a
 * graph gets the row back by two operations on whole bytes and one that puts them behind each other.
 */
function pairRows(numbers: Uint8Array, row: number): Uint8Array {
  const half = row / 2;
  const pairs = new Uint8Array(numbers.length / 2);
  for (let start = 0; start < pairs.length; start += half)
    for (let at = start; at < start + half; at++)
      pairs[at] = (numbers[start + at] as number) | ((numbers[start + at + half] as number) << 4);
  return pairs;
}

function splitRows(pairs: Uint8Array, row: number): Uint8Array {
  const half = row / 2;
  const numbers = new Uint8Array(2 * pairs.length);
  for (let start = 0; start < pairs.length; start += half)
    for (let at = start; at < start + half; at++) {
      numbers[start + at] = (pairs[at] as number) & 15;
      numbers[start + at + half] = (pairs[at] as number) >>> 4;
    }
  return numbers;
}

const rowOf = ({ shape }: FrozenWeight): number => shape.at(-1) ?? 1;

/** The weight's parts, in their order. */
function partsOf(weight: FrozenWeight, values: Float32Array, room: Int8Array): readonly ArrayBufferView[] {
  switch (weight.bits ?? 32) {
    case 32:
      return [values];
    case 16:
      return [toHalves(values)];
    case 8: {
      const { numbers, scales } = toBytes(values, room.subarray(0, values.length));
      return [numbers, scales];
    }
    case 4: {
      const { numbers, scales, zeros } = toNibbles(values);
      return [pairRows(numbers, rowOf(weight)), scales, zeros];
    }
  }
}

/**
 * The bytes of the blob in order. Of a weight that `values` has in pieces, only its scales and zeros are in memory as a
 * whole. The next piece may overwrite the last.
 */
export function* storedPieces(weights: readonly FrozenWeight[], values: FrozenValues): Generator<Uint8Array> {
  const { parts, bytes } = storedLayout(weights);
  let end = 0;
  let room = new Int8Array();
  function* padTo(offset: number): Generator<Uint8Array> {
    if (offset > end) yield new Uint8Array(offset - end);
  }
  for (const weight of weights) {
    const places = parts.get(weight.name) as readonly StoredPart[];
    const later = places.map((): Uint8Array[] => []);
    for (const [index, place] of places.entries()) {
      yield* padTo(place.offset);
      if (index > 0) yield* later[index] as Uint8Array[];
      else
        for (const piece of values.pieces?.(weight.name) ?? [values.tensor(weight.name)]) {
          if (weight.bits === 8 && room.length < piece.length) room = new Int8Array(piece.length);
          const [numbers, ...others] = partsOf(weight, piece, room).map(rawBytes);
          for (const [at, other] of others.entries()) later[at + 1]?.push(other);
          yield numbers as Uint8Array;
        }
      end = place.offset + place.bytes;
    }
  }
  yield* padTo(bytes);
}

/** The blob with the values of these weights. */
export function storeWeights(weights: readonly FrozenWeight[], values: FrozenValues): Uint8Array {
  const blob = new Uint8Array(storedLayout(weights).bytes);
  let offset = 0;
  for (const piece of storedPieces(weights, values)) {
    blob.set(piece, offset);
    offset += piece.length;
  }
  return blob;
}

/** Reads weights out of their blob, which begins at a multiple of four bytes. Throws `AutodiffError` `bad-request`. */
export function readWeights(weights: readonly FrozenWeight[], blob: Uint8Array): FrozenValues {
  const { parts, bytes } = storedLayout(weights);
  if (blob.length !== bytes)
    throw badRequest(`frozen weights: expected ${bytes} bytes, got ${blob.length}`, {
      expected: bytes,
      length: blob.length,
    });
  const known = new Map(weights.map((weight) => [weight.name, weight]));
  return {
    tensor(name, room) {
      const weight = known.get(name);
      const [numbers, scales, zeros] = (parts.get(name) ?? []).map(
        (part) => [blob.buffer, blob.byteOffset + part.offset, part.bytes] as const,
      );
      if (!weight || !numbers) throw noSuchWeight(name);
      const [buffer, offset, length] = numbers;
      const halves = (part = numbers): Uint16Array => new Uint16Array(part[0], part[1], part[2] / 2);
      switch (weight.bits ?? 32) {
        case 32:
          return new Float32Array(buffer, offset, length / 4);
        case 16:
          return fromHalves(halves());
        case 8:
          return fromBytes({ numbers: new Int8Array(buffer, offset, length), scales: halves(scales) }, room);
        case 4:
          return fromNibbles(
            {
              numbers: splitRows(new Uint8Array(buffer, offset, length), rowOf(weight)),
              scales: halves(scales),
              zeros: new Uint8Array(...(zeros ?? numbers)),
            },
            room,
          );
      }
    },
  };
}

/** How much storing a weight so changes its values, as a share of their size. */
export function changeBy(weight: FrozenWeight, values: Float32Array): number {
  const some = { ...weight, shape: [values.length / rowOf(weight), rowOf(weight)] };
  const read = readWeights([some], storeWeights([some], { tensor: () => values })).tensor(weight.name);
  let [error, size] = [0, 0];
  for (let i = 0; i < values.length; i++) {
    const value = values[i] as number;
    error += (value - (read[i] as number)) ** 2;
    size += value ** 2;
  }
  return size === 0 ? 0 : Math.sqrt(error / size);
}
