/** Two of seven members say deltas that do harm, and the run's rule keeps θ near what the others train towards. */
import type { AttackName } from '../attacks/attacks.ts';
import type { Plan } from './plan.ts';
import { calm, type Scenario } from './scenario.ts';

const attacked: Scenario = {
  ...calm,
  members: 7,
  quorum: 'byzantine',
  rounds: 16,
  settings: {
    aggregation: {
      rule: 'clipped-mean',
      before: ['copies', 'opposites'],
      liars: 0.3,
      kappa: 1,
      guestShare: 0.25,
      contributionsMax: 256,
    },
  },
};

const planOf = (name: AttackName, about: string): Plan => ({
  name: `says-${name}`,
  about: `two of seven members ${about}`,
  scenario: { ...attacked, liars: [1, 4].map((peer) => ({ peer, lies: [{ kind: 'attack', name }] })) },
  seeds: { sample: 1, nightly: 50 },
  exercises: ['apply'],
  distanceMax: 0.1,
});

export const attackPlans: readonly Plan[] = [
  planOf('sign-flip', 'send sign-flipped deltas'),
  planOf('minus-thousandfold', 'send deltas scaled by -1,000'),
  planOf('constant-direction', 'pull all parameters the same way in every round'),
  planOf('alie', 'hide a small bias in the honest variance (ALIE)'),
  planOf('inner-product', 'send the negated mean of the other deltas'),
  planOf('noise', 'send noise'),
  planOf('huge', 'send the largest representable values'),
];
