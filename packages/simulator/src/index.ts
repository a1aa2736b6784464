/**
 * Many peers, one seed: the production round loop, replica and deltas in virtual time, with a lossy network, dead,
 * restarted and lying peers, and a judge that watches every statement and every final block. Equal scenarios give equal
 * outcomes.
 *
 * @example
 * const { problems } = simulate({ ...calm, seed: '7', loss: 0.1, rounds: 10 });
 */
export { draw } from './drawing/draw.ts';
export { SimulatorError } from './errors.ts';
export { findProblems } from './judge/find-problems.ts';
export { type Outcome, quantile } from './outcome.ts';
export { planOf, plans } from './scenarios/index.ts';
export type { Lie } from './scenarios/lie.ts';
export { type Plan, seeded } from './scenarios/plan.ts';
export { calm, type Scenario } from './scenarios/scenario.ts';
export { commandOf, scenarioOf } from './scenarios/scenario-text.ts';
export { simulate } from './simulate.ts';
export type { Mutant } from './suite/mutant.ts';
export { mutantCases } from './suite/mutant-cases.ts';
export { shrink } from './suite/shrink.ts';
export {
  findCatchingSeed,
  findIdle,
  mutantResult,
  runTask,
  type SuiteName,
  type SuiteSelection,
  shrinkSeed,
  summarize,
  type Task,
  type TaskResult,
  tasksOf,
} from './suite/suite.ts';
