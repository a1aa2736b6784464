import { epsilonOf, type NoisySteps } from './epsilon.ts';
import { PrivacyError } from './errors.ts';
import { lastWithin } from './last-within.ts';
import { pldEpsilonOf } from './pld-epsilon.ts';

/** Noise is chosen among so many levels, which lie less than 0.1 % apart. */
const noiseLevels = 2 ** 13;
const noiseMin = 0.1;
/** With more of it nothing is learned. */
const noiseMax = 100;
/** More steps than that are nobody's plan. */
const stepsMax = 2 ** 40 - 1;

export interface PrivacyGoal extends Pick<NoisySteps, 'rate' | 'steps'> {
  readonly epsilon: number;
  readonly delta: number;
  /** What was given away of the same data before. */
  readonly spent?: readonly NoisySteps[];
}

type StepsGoal = Omit<PrivacyGoal, 'steps'> & Pick<NoisySteps, 'noise'>;
type Accountant = typeof epsilonOf;

/** The margin exceeds the rounding in `pldEpsilonOf`, so that fewer steps than were found never give more than the goal. */
const pldWithMargin: Accountant = (phases, delta) => pldEpsilonOf(phases, delta) * (1 + 1e-7);

const noiseAt = (level: number): number => noiseMax * (noiseMin / noiseMax) ** (level / noiseLevels);

/** -1 where no noise keeps to the goal. */
function lastLevel(accountant: Accountant, { epsilon, delta, rate, steps, spent = [] }: PrivacyGoal): number {
  const excess = (level: number): number =>
    Math.log(accountant([...spent, { rate, noise: noiseAt(level), steps }], delta) / epsilon);
  return lastWithin(excess, { min: 0, max: noiseLevels, guess: noiseLevels / 2 });
}

function leastNoise(accountant: Accountant, goal: PrivacyGoal): number {
  const { epsilon, rate, steps } = goal;
  const level = lastLevel(accountant, goal);
  if (level >= 0) return noiseAt(level);
  throw new PrivacyError(
    `Epsilon ${epsilon} is too small for this data set: each of the ${steps} planned steps samples ` +
      `${(100 * rate).toPrecision(2)}% of it. Use a larger epsilon or more data.`,
    { code: 'bad-settings' },
  );
}

function mostSteps(accountant: Accountant, goal: StepsGoal, guess: number): number {
  const { epsilon, delta, rate, noise, spent = [] } = goal;
  const excess = (steps: number): number => accountant([...spent, { rate, noise, steps }], delta) - epsilon;
  return lastWithin(excess, { min: 1, max: stepsMax, guess });
}

/**
 * The least noise by which so many steps keep to a goal, by the Rényi accountant. Throws `PrivacyError` `bad-settings`
 * where none does.
 */
export const noiseFor = (goal: PrivacyGoal): number => leastNoise(epsilonOf, goal);

/** How many more such steps keep to a goal after what was spent, by the Rényi accountant; 0 where even that is beyond it. */
export const stepsWithin = (goal: StepsGoal): number => mostSteps(epsilonOf, goal, 1);

/** As `noiseFor`, by the PLD accountant. */
export const pldNoiseFor = (goal: PrivacyGoal): number => leastNoise(pldWithMargin, goal);

/** By the PLD accountant: the least noise that keeps to a goal, if any does, and the most that exceeds it. */
export function pldNoiseAround(goal: PrivacyGoal): { readonly within?: number; readonly beyond: number } {
  const level = lastLevel(pldWithMargin, goal);
  return { ...(level >= 0 && { within: noiseAt(level) }), beyond: noiseAt(level + 1) };
}

/** As `stepsWithin`, by the PLD accountant. */
export const pldStepsWithin = (goal: StepsGoal): number => mostSteps(pldWithMargin, goal, stepsWithin(goal));
