/** What correct guesses prove of ε: Steinke, Nasr and Jagielski, "Privacy auditing with one (1) training run", 2305.08846. */
import { audit } from './defaults.ts';

export interface Guesses {
  /** Each is in the data with probability 1/2, independently. */
  readonly canaries: number;
  /** Fixed before the run; the auditor abstains on the other canaries. */
  readonly guesses: number;
  readonly correct: number;
}

/** Probabilities of 0 to `trials` successes, each with odds of e^ε. */
function binomial(trials: number, epsilon: number): Float64Array {
  const masses = new Float64Array(trials + 1);
  let logMass = -trials * Math.log1p(Math.exp(epsilon));
  for (let successes = 0; successes <= trials; successes++) {
    masses[successes] = Math.exp(logMass);
    logMass += epsilon + Math.log((trials - successes) / (successes + 1));
  }
  return masses;
}

/** Bounds the probability of at least so many correct guesses under (ε, δ)-DP: corollary 5.4. */
export function pValue({ canaries, guesses, correct }: Guesses, epsilon: number, delta: number): number {
  const masses = binomial(guesses, epsilon);
  const beta = masses.subarray(correct).reduce((sum, mass) => sum + mass, 0);
  let [alpha, below] = [0, 0];
  for (let fewer = 1; fewer <= correct; fewer++) {
    below += masses[correct - fewer] as number;
    alpha = Math.max(alpha, below / fewer);
  }
  return Math.min(1, beta + 2 * canaries * delta * alpha);
}

/** The largest ε that the guesses refute at this significance level; 0 if none. */
export function epsilonLowerBound(guesses: Guesses, delta: number, significance: number): number {
  let [low, high] = [0, Math.log1p(guesses.guesses) + 1];
  while (high - low > 1e-6) {
    const middle = (low + high) / 2;
    if (pValue(guesses, middle, delta) < significance) low = middle;
    else high = middle;
  }
  return low;
}

/** The guesses that prove most. */
export interface Audit extends Guesses {
  readonly lowerBound: number;
}

/** Guesses each share of the canaries with the highest of each score, with a Bonferroni correction. */
export function bestGuesses(
  scores: readonly Float64Array[],
  isIncluded: readonly boolean[],
  shares: readonly number[],
): Audit {
  const significance = audit.significance / (scores.length * shares.length);
  const canaries = isIncluded.length;
  return scores
    .map((each) => [...each.keys()].sort((a, b) => (each[b] as number) - (each[a] as number)))
    .flatMap((order) => shares.map((share) => order.slice(0, Math.round(share * canaries))))
    .map((guessed): Audit => {
      const made = {
        canaries,
        guesses: guessed.length,
        correct: guessed.filter((at) => isIncluded[at]).length,
      };
      return { ...made, lowerBound: epsilonLowerBound(made, audit.delta, significance) };
    })
    .reduce((best, each) => (each.lowerBound > best.lowerBound ? each : best));
}
