/**
 * What training with noise gives away of the data, as numbers.
 *
 * ```ts
 * const noise = pldNoiseFor({ epsilon: 8, delta: 1e-6, rate: 0.01, steps: 10_000 });
 * pldEpsilonOf([{ rate: 0.01, noise, steps: 5_000 }], 1e-6); // what half of them have used
 * ```
 */
export type { NoisySteps } from './epsilon.ts';
export { PrivacyError } from './errors.ts';
export {
  defaultUnit,
  type Guarantee,
  guaranteeInWords,
  isAtLeast,
  parseGuarantee,
  singleUnits,
} from './guarantee.ts';
export { noiseFor, pldNoiseAround, pldNoiseFor, pldStepsWithin } from './noise-for.ts';
export { pldEpsilonOf } from './pld-epsilon.ts';
