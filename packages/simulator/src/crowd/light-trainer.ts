/** A light volunteer's engine: its steps only take time, and its deltas are random. */
import { type PeerId, type Random, tokensPerStep } from '@murmuration/base';
import { Deferred, type TrainerPort } from '@murmuration/session';
import type { TrainProgress } from '@murmuration/training';
import type { VolunteerWatch } from '../judge/volunteer-watch.ts';
import type { Life } from '../peers/peer.ts';
import type { Setting } from '../peers/setting.ts';
import { randomDelta } from './random-delta.ts';

interface Owner extends Pick<Life, 'later' | 'answer'> {
  readonly id: PeerId;
  readonly watch: VolunteerWatch;
}

const unmeasured = {
  loss: 0,
  tokensPerSecond: 0,
  time: { wallSeconds: 0, trainingSeconds: 0, evaluationSeconds: 0, callsSeconds: 0 },
};

export function createLightTrainer(
  owner: Owner,
  stepMs: number,
  setting: Setting,
  random: Random,
): TrainerPort {
  const { id, watch } = owner;
  const tokens = tokensPerStep(setting.run);
  let step = 0;
  let encoded = 0;
  let left = 0;
  const takeStep = (done: Deferred<TrainProgress>): void => {
    watch.startsStep();
    owner.later(stepMs, () => {
      step++;
      watch.trained(tokens);
      if (--left > 0) takeStep(done);
      else done.resolve({ ...unmeasured, step, stepsSinceEncode: step - encoded });
    });
  };
  return {
    train({ steps }) {
      const done = new Deferred<TrainProgress>();
      left = steps;
      takeStep(done);
      return done;
    },
    pause() {
      left = 0;
      return owner.answer(0, () => undefined);
    },
    encode: ({ base, baseHeight }) =>
      owner.answer(1, () => {
        const delta = randomDelta(setting, id, base, random);
        const steps = step - encoded;
        encoded = step;
        watch.encoded(delta.blob);
        return { ...delta, base, baseHeight, steps, tokens: steps * tokens, norm: 0, loss: 0 };
      }),
  };
}
