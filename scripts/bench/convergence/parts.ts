/** Parts on a frozen trunk, from scratch: all peers train the trunk, and then each trains its part. */
import { type Observe, trainOurs } from './methods.ts';
import { roundsOf } from './plan.ts';
import type { Trainee, World } from './world.ts';

/** Each phase has half of the steps and a learning-rate schedule of its own. What does not train is put back after each step. */
export function trainPartsOnFrozenTrunk(world: World, observe: Observe): Promise<void> {
  const { localFrom } = world.setting.run.delta;
  const half = Math.floor(roundsOf(world.plan) / 2);
  const inPhases = (trainee: Trainee): Trainee => ({
    ...trainee,
    async train(steps, round) {
      const { local } = trainee.head;
      const frozen = round < half ? local.subarray(localFrom) : local.subarray(0, localFrom);
      const values = frozen.slice();
      for (let step = 0; step < steps; step++) {
        await trainee.train(1, 2 * (round % half));
        frozen.set(values);
      }
      if (round >= half) trainee.counters.stepsSinceEncode = 0;
    },
  });
  return trainOurs(
    { ...world, createTrainee: async (...given) => inPhases(await world.createTrainee(...given)) },
    observe,
  );
}
