/** Differences between an arm and the baseline, paired by seed. */
import { studentQuantile } from '../../packages/run/src/personal/paired-difference.ts';
import { mean } from '../bench/confidential/measures.ts';
import type { Outcome } from './trial.ts';

export interface Estimate {
  readonly mean: number;
  /** Half the width of the 95 % confidence interval; `null` for a single value. */
  readonly margin: number | null;
  readonly count: number;
}

export interface Comparison {
  readonly name: string;
  /** By seed; `null` where a trial is missing. */
  readonly trials: readonly (Outcome | null)[];
  readonly figures: Readonly<Record<string, Estimate & { readonly difference?: Estimate }>>;
  /** Whether every pair has equal state roots. */
  readonly isIdentical: boolean;
}

export function estimateOf(values: readonly number[]): Estimate {
  const [count, center] = [values.length, mean(values)];
  const error = Math.sqrt(mean(values.map((value) => (value - center) ** 2)) / (count - 1));
  return { mean: center, margin: count > 1 ? studentQuantile(count - 1) * error : null, count };
}

export function compare(
  name: string,
  trials: Comparison['trials'],
  baseline: Comparison['trials'] = [],
): Comparison {
  const names = new Set(trials.flatMap((trial) => Object.keys(trial?.figures ?? {})));
  const pairs = trials.flatMap((trial, at) =>
    trial && baseline[at] ? [[trial, baseline[at]] as const] : [],
  );
  const figures = [...names].map((figure) => {
    // A diverged model's NaN is stored as null. Leaving its seed out would flatter the arm.
    const of = (trial: Outcome): number => trial.figures[figure] ?? Number.NaN;
    const has = (trial: Outcome | null): trial is Outcome => trial !== null && figure in trial.figures;
    const differences = pairs.filter((pair) => pair.every(has)).map(([own, other]) => of(own) - of(other));
    return [
      figure,
      {
        ...estimateOf(trials.filter(has).map(of)),
        ...(differences.length > 0 && { difference: estimateOf(differences) }),
      },
    ];
  });
  return {
    name,
    trials,
    figures: Object.fromEntries(figures),
    isIdentical:
      pairs.length > 0 && pairs.every(([own, other]) => `${own.stateRoots}` === `${other.stateRoots}`),
  };
}
