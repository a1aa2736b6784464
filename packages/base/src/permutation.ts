/** An order of any length that is computed place by place. */
import { createRandom } from './random.ts';

const feistelRounds = 4;

/**
 * A permutation of 0 … size − 1 that the seed decides: a Feistel network over the next even number of bits, walked
 * until it falls below `size` again (at most four steps on average).
 */
export function createPermutation(size: number, seed: string): (index: number) => number {
  let half = 2;
  while (half * half < size) half *= 2;
  const random = createRandom(seed);
  const keys = Array.from({ length: feistelRounds }, () => random.uint32());
  const mix = (value: number, key: number): number => {
    let z = Math.imul(value ^ key, 0x85ebca6b);
    z = Math.imul(z ^ (z >>> 13), 0xc2b2ae35);
    return ((z ^ (z >>> 16)) >>> 0) % half;
  };
  const encrypt = (index: number): number => {
    let left = Math.floor(index / half);
    let right = index % half;
    for (const key of keys) [left, right] = [right, (left ^ mix(right, key)) >>> 0];
    return left * half + right;
  };
  return (index) => {
    let place = encrypt(index);
    while (place >= size) place = encrypt(place);
    return place;
  };
}
