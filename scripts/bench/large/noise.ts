import { createRandom } from '@murmuration/base';

/** Seeded values between −limit and limit. */
export function noise(length: number, seed: number, limit: number): Float32Array {
  const random = createRandom(`noise ${seed}`);
  const values = new Float32Array(length);
  for (let i = 0; i < length; i++) values[i] = limit * (2 * random.unit() - 1);
  return values;
}
