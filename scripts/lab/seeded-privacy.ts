import { createRandom } from '@murmuration/base';
import { drawUnits } from '@murmuration/datasets';
import type { PrivateRandomness } from '@murmuration/training';

/** Lots and noise that repeat, and so protect nobody. Each has its own stream, so arms with other adapters get the same lots. */
export function seededRandomness(seed: string): PrivateRandomness {
  function stream(name: string): () => number {
    const random = createRandom(`${seed} ${name}`);
    return () => (random.uint32() + 0.5) / 2 ** 32;
  }
  const [lots, samples, noise] = [stream('lots'), stream('samples'), stream('noise')];
  return {
    drawLot: ({ count }, rate) => drawUnits(count, rate, lots),
    uniformOf: () => samples,
    addNoise(sum, ranges, deviation) {
      for (const { start, end } of ranges)
        for (let i = start; i < end; i++)
          sum[i] =
            (sum[i] as number) +
            deviation * Math.sqrt(-2 * Math.log(noise())) * Math.cos(2 * Math.PI * noise());
    },
    // Padding only hides a step's duration, so the least will do.
    noisyRows: () => 0,
  };
}
