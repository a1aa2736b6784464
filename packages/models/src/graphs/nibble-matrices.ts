/**
 * Matrices that stay on the 4 bits in which a run stores them. `MatMulNBits` is fast only with whole zero points, so it
 * takes 8 for each block. What the true zero points add is a second product, with the sums of the input's blocks.
 */
import { fromHalves } from '@murmuration/base';
import { int } from '@murmuration/graph';
import type { NibbleMatrix } from '../checkpoint.ts';
import { block, blockProduct, byteMatrices, storeBlocks, toBytes } from './byte-matrices.ts';
import type { Matrices, MatricesInit } from './matrices.ts';

const wholeZero = 8;

/** The lower halves of four bytes, as 16 bits. */
function lowerNibbles(word: number): number {
  const spread = word & 0x0f0f0f0f;
  const paired = (spread | (spread >>> 4)) & 0x00ff00ff;
  return paired | (paired >>> 8);
}

/** From pairs of a number of each half of a row to pairs of neighbours. */
function pairNeighbours(pairs: Uint8Array, inputs: number): Uint8Array {
  const words = new Int32Array(pairs.buffer, pairs.byteOffset, pairs.length / 4);
  const result = new Uint16Array(2 * words.length);
  const rowWords = inputs / 8;
  for (let start = 0; start < words.length; start += rowWords)
    for (let at = start; at < start + rowWords; at++) {
      const word = words[at] as number;
      result[start + at] = lowerNibbles(word);
      result[start + at + rowWords] = lowerNibbles(word >>> 4);
    }
  return new Uint8Array(result.buffer);
}

function offsetsOf(scales: Float32Array, { zeros }: NibbleMatrix): Float32Array {
  const offsets = new Float32Array(scales.length);
  for (let at = 0; at < offsets.length; at++)
    offsets[at] = (scales[at] as number) * (wholeZero - (zeros[at] as number) / 16);
  return offsets;
}

/** Other matrices, and tables, are on 8 bits. */
export function nibbleMatrices(init: MatricesInit): Matrices {
  const { graph, weights } = init;
  const others = byteMatrices(init);
  return {
    rows: others.rows,
    product(x, name, shape, more) {
      const { from, to, inputsFirst } = shape;
      const matrix = inputsFirst ? undefined : weights.claim(name, [to, from]).readNibbles?.();
      if (!matrix) return others.product(x, name, shape, more);
      const blocks = from / block;
      const scales = fromHalves(matrix.scales);
      const numbers = storeBlocks(graph, `${name}.nibbles`, to, {
        values: pairNeighbours(matrix.pairs, from),
        scales,
      });
      const offsets = storeBlocks(graph, `${name}.offsets`, to, toBytes(offsetsOf(scales, matrix), blocks));
      const inBlocks = graph.node('Reshape', [x, graph.int64s([-1, blocks, block])]);
      const sums = graph.node('ReduceSum', [inBlocks, graph.int64s([-1])], { keepdims: int(0) });
      const product = graph.node('Add', [
        blockProduct(graph, x, numbers, { from, to, bits: 4 }, more.output),
        blockProduct(graph, sums, offsets, { from: blocks, to, bits: 8 }),
      ]);
      return more.bias === undefined ? product : graph.node('Add', [product, weights.take(more.bias, [to])]);
    },
  };
}
