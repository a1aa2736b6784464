/** A promise to those in the data, as what a learner needs and what a delta costs. */

import { createHash } from 'node:crypto';
import { join } from 'node:path';
import { EngineError, type PeerId, type RunConfig } from '@murmuration/base';
import { type Budget, BudgetError, openBudget, type StepPlan } from '@murmuration/budget';
import type { UnitData } from '@murmuration/datasets';
import { type Guarantee, guaranteeInWords } from '@murmuration/privacy';
import { plannedPassesMax, unitNormShare } from '../defaults.ts';
import type { TrainingInit } from '../training-init.ts';
import type { TrainingTrouble } from '../trouble.ts';
import { type PrivatePlan, planOfRun, privatePlanOf } from './private-plan.ts';
import type { PrivateRandomness } from './secret-random.ts';

/** How far a promise to those in the data is used up. */
export interface PrivacyState {
  readonly guarantee: Guarantee;
  /** Standard deviation of a step's noise, in clipping norms. */
  readonly noise: number;
  /** How likely a step draws a unit, and how many there are to train on. */
  readonly rate: number;
  readonly units: number;
  /** The declared or noisy number of units, which others may learn. */
  readonly plannedUnits: number;
  /** ε of all that was given away of the data, by any peer of this machine. */
  readonly spent: number;
  /** Inner steps until the budget ends. */
  readonly stepsLeft: number;
  /** Inner steps of a delta, if they differ from the run's. */
  readonly roundSteps?: number;
  /** Steps that are in no delta yet: `stepsLeft` is before them. */
  readonly unpaidSteps: number;
  /** Inner steps of this folder that went into deltas without noise, and that nothing promised now can cover. */
  readonly stepsWithoutNoise: number;
}

export interface Protection extends Pick<PrivacyState, 'plannedUnits'> {
  readonly budget: Budget;
  readonly rate: number;
  readonly units: UnitData;
  /** Units that a step has on average. */
  readonly lotSize: number;
  /** What a step's sum of gradients is divided by. It follows from the declared or noisy count, never the exact one. */
  readonly divisor: number;
  /** Promise, rate, noise and data: steps are paid for when they leave, so only under the terms that they were made by. */
  readonly terms: string;
  readonly randomness: PrivateRandomness | undefined;
  state(): Omit<PrivacyState, 'unpaidSteps' | 'stepsWithoutNoise'>;
  /** How many steps may come after so many that no delta has yet, at least one. Throws `EngineError` `budget-spent`. */
  stepsAfter(waiting: number): number;
  /** Durable when it returns; gives ε of all so far. Throws `EngineError` `budget-spent`, `disk`. */
  pay(steps: number): number;
  /** The same, once for each name. Returns false if that was paid before. */
  payOnce(name: string, steps: number): boolean;
  /**
   * Takes over weights that were trained under earlier terms, and pays for their uncharged steps. False if this budget
   * cannot account for them. Throws as `pay`.
   */
  adopt(terms: string, unchargedSteps: number): boolean;
}

/**
 * Where counts weight the sites, each must supply its mean gradient, also from fewer units than a lot. Gradients that are
 * clipped at 1 or more keep their scale: scaled up, they would outweigh those of sites without privacy, and the optimizer
 * would clip the small sites, whose means have the most noise.
 */
const weightedDivisor = (clipNorm: number, drawnUnits: number): number =>
  unitNormShare * clipNorm >= 1 ? drawnUnits / unitNormShare : drawnUnits;

/** Throws the budget's errors as the engine's. */
function onBudget<Result>(work: () => Result): Result {
  try {
    return work();
  } catch (error) {
    if (!(error instanceof BudgetError)) throw error;
    const { code, message, facts } = error;
    const known = code === 'disk' || code === 'budget-spent' ? code : 'bad-privacy';
    throw new EngineError(message, { ...facts, code: known }, { cause: error });
  }
}

/**
 * Throws `EngineError` `bad-privacy` for a promise that cannot be kept or says nothing, `disk` where it cannot be kept in
 * mind.
 */
export function openProtection(init: {
  readonly privacy: NonNullable<TrainingInit['privacy']>;
  readonly run: RunConfig;
  readonly self: PeerId;
  readonly set?: TrainingInit['set'];
  readonly units: UnitData;
  /** As in `TrainingInit`. */
  readonly dataRevision?: string | undefined;
  /** The engine's own. */
  readonly directory: string;
  readonly randomness?: PrivateRandomness | undefined;
}): Protection {
  const { run, units, directory, randomness } = init;
  const { guarantee, ledger, declaredUnits } = init.privacy;
  const wanted = privatePlanOf(run, init.self, init.set);
  // Up to 0.7.0 every private peer had the run's plan, and none was in a run with early stopping.
  const earlier = run.trusted?.earlyStopping ? wanted : planOfRun(run);
  const isWeighted = run.aggregation.weights === 'samples';
  function stepsOf({ lotSize, steps }: PrivatePlan, count: number): StepPlan {
    const rate = Math.min(1, lotSize / count);
    // A small site that stopped before the others would have no weight in the final model.
    const stepsMax = isWeighted || run.sites ? Infinity : plannedPassesMax / rate;
    return { rate, steps: Math.ceil(Math.min(steps, stepsMax)) };
  }
  function plan(count: number): StepPlan {
    if (guarantee.delta * count > 1)
      throw new EngineError(
        `The delta in ${guaranteeInWords(guarantee)} is too large for ${count} privacy units: ` +
          `it would allow a whole unit to be revealed. Use a delta of at most 1/${count}.`,
        { code: 'bad-privacy', units: count, ...guarantee },
      );
    return { ...stepsOf(wanted, count), keptRate: stepsOf(earlier, count).rate };
  }
  return onBudget(() => {
    const budget = openBudget({
      ledger,
      own: join(directory, 'privacy'),
      guarantee,
      largestGroup: units.largestGroup,
      // A probe's calibration reads the validation split.
      marks: (run.probe && units.allMarks) || units.marks,
      contents: units.contents,
      aliases: units.aliases,
      paths: init.privacy.paths,
      ...(declaredUnits === undefined ? { plan } : plan(declaredUnits)),
    });
    const { rate, noise, count: plannedUnits = declaredUnits as number } = budget;
    const { lotSize, roundSteps } = rate === stepsOf(earlier, plannedUnits).rate ? earlier : wanted;
    const data = createHash('sha256').update(units.marks).update(units.contents).digest('hex');
    const pay = (count: number): number =>
      onBudget(() => {
        budget.charge(count);
        return budget.spent;
      });
    const mechanism = ` ${rate} ${noise} `;
    return {
      budget,
      rate,
      units,
      plannedUnits,
      lotSize,
      divisor: isWeighted ? weightedDivisor(run.inner.clipNorm, rate * plannedUnits) : lotSize,
      terms: `${guaranteeInWords(guarantee)}${mechanism}${data} ${init.dataRevision ?? ''}`,
      randomness,
      pay,
      payOnce: (name, count) => onBudget(() => budget.chargeOnce?.(name, count) === true),
      adopt(terms, steps) {
        // An unused budget is that of a new cohort, and covers nothing that was trained before.
        if (terms === '' || budget.spent === 0) return false;
        if (steps === 0) return true;
        if (!terms.includes(mechanism) || steps > budget.stepsLeft) return false;
        pay(steps);
        return true;
      },
      stepsAfter(waiting) {
        const left = budget.stepsLeft - waiting;
        // Paying for more than is left says how much was spent of what.
        return left > 0 ? left : pay(budget.stepsLeft + 1);
      },
      state: () => ({
        guarantee,
        noise,
        rate,
        units: units.count,
        plannedUnits,
        spent: budget.spent,
        stepsLeft: budget.stepsLeft,
        ...(roundSteps !== run.round.steps && { roundSteps }),
      }),
    };
  });
}

/** Lots are then that much larger or smaller than the run means them. */
const miscountMax = 2;

export function warnOfMiscount(
  { units, plannedUnits }: Pick<PrivacyState, 'units' | 'plannedUnits'>,
  tell: (trouble: TrainingTrouble) => void,
): void {
  if (units > miscountMax * plannedUnits || plannedUnits > miscountMax * units)
    tell({ kind: 'units-miscounted', count: units, planned: plannedUnits });
}
