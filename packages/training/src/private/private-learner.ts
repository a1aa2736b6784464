/**
 * Steps of which each gives away a known, small part of the data (Abadi et al. 2016). The gradient of every unit is
 * scaled down to a norm, those of the lot are added up, and the sum gets noise before anything else sees it. What comes
 * later (moments, parameters, deltas) is made of that sum and tells no more.
 */

import type { CoordinateRange } from '@murmuration/delta';
import type { Optimizer } from '../optimizers/optimizer.ts';
import { createHostLearner, type Learner } from '../steps/learner.ts';
import type { Lots } from './lots.ts';
import { type PrivateRandomness, secretRandomness } from './secret-random.ts';
import type { UnitProgram } from './unit-program.ts';

export interface PrivateLearnerInit {
  readonly program: UnitProgram;
  /** It must have a sum of micro-batches. */
  readonly optimizer: Optimizer;
  readonly lots: Lots;
  /** Coordinates that get noise, in rising order. The sum of all others is dropped. */
  readonly trained: readonly CoordinateRange[];
  /** Of a unit's gradient, and what it counts as in a step. */
  readonly unitNorm: number;
  readonly clipNorm: number;
  /** Standard deviation in clipping norms. */
  readonly noise: number;
  /** Units that a step's sum counts as: `Protection.divisor`. */
  readonly lotSize: number;
  readonly randomness?: PrivateRandomness | undefined;
}

export function createPrivateLearner(init: PrivateLearnerInit): Learner {
  const { program, optimizer, lots, trained, unitNorm, clipNorm, noise, lotSize } = init;
  const { randomness = secretRandomness } = init;
  let [lossSum, units] = [0, 0];

  /** Makes the sum the mean over a usual lot, whatever this one had. */
  function protect(sum: Float32Array): void {
    randomness.addNoise(sum, trained, noise * unitNorm);
    const scale = clipNorm / unitNorm / lotSize;
    let done = 0;
    for (const { start, end } of trained) {
      sum.fill(0, done, start);
      for (let i = start; i < end; i++) sum[i] = (sum[i] as number) * scale;
      done = end;
    }
    sum.fill(0, done);
    optimizer.collected = 1;
  }

  /**
   * The last micro-batch has the mean loss of the lot's units. It is for this peer's eyes, and must not decide whether a
   * step is taken.
   */
  async function run(counter: number): Promise<number> {
    if (optimizer.collected === 0) {
      // Blocks are applied between micro-batches, and one more unit would push others across such a change.
      program.parameters.set(optimizer.parameters);
      [lossSum, units] = [0, 0];
    }
    const loss = await program.run(counter);
    const count = lots.weights.reduce((sum, weight) => sum + weight, 0);
    if (Number.isFinite(loss)) [lossSum, units] = [lossSum + count * loss, units + count];
    return lots.isStepWhole && units > 0 ? lossSum / units : 0;
  }
  const learner = createHostLearner({ inputs: program.inputs, run }, optimizer, () => {
    if (lots.isStepWhole) protect(optimizer.sum as Float32Array);
  });
  return Object.assign(learner, {
    discard(): void {
      optimizer.discard();
      lots.discard();
      program.discard?.();
    },
  });
}
