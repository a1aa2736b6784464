/**
 * Many peers, one seed: the production round loop, replica and deltas in virtual time, with a lossy network, dead,
 * restarted and lying peers, and a judge that watches every statement and every final block. Equal scenarios give equal
 * outcomes.
 *
 * @example
 * const { problems } = simulate({ ...calm, seed: '7', loss: 0.1, rounds: 10 });
 */
export { type DrawOptions, draw } from './drawing/draw.ts';
export type { Happening, Mark } from './drawing/trace.ts';
export { SimulatorError } from './errors.ts';
export { findProblems, problemOf } from './judge/find-problems.ts';
export type { Lie } from './lies/lies.ts';
export { type Outcome, type PeerOutcome, quantile } from './outcome.ts';
export { planOf, plans } from './scenarios/index.ts';
export { type Plan, seeded } from './scenarios/plan.ts';
export {
  type Churn,
  calm,
  type Distribution,
  type Fault,
  type LiarPlan,
  type Scenario,
  type Traits,
} from './scenarios/scenario.ts';
export { changesOf, commandOf, scenarioOf } from './scenarios/scenario-text.ts';
export { type SimulateOptions, simulate } from './simulate.ts';
export type { Mutant, Patch } from './suite/mutant.ts';
export { type MutantCase, mutantCases } from './suite/mutant-cases.ts';
export { type ShrinkOptions, type Shrunk, shrink } from './suite/shrink.ts';
export {
  findCatchingSeed,
  findIdle,
  mutantResult,
  patchesOf,
  runTask,
  type SuiteName,
  type SuiteSelection,
  type Summary,
  shrinkSeed,
  summarize,
  type Task,
  type TaskResult,
  tasksOf,
} from './suite/suite.ts';
