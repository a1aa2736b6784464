/** What is wrong with a run, in words that begin with the guarantee of docs/protocol that it breaks. */
import { type Outcome, quantile } from '../outcome.ts';
import type { Plan } from '../scenarios/plan.ts';

function crowdProblems(
  { mergedPercent = 0, idleRoundsMax, turnErrorMax }: Plan,
  { crowd }: Outcome,
): string[] {
  if (!crowd) return [];
  const problems: string[] = [];
  const merged = (100 * crowd.tokensMerged) / Math.max(1, crowd.tokensTrained);
  if (merged < mergedPercent)
    problems.push(`G3: expected ${mergedPercent} % of volunteers' tokens merged, got ${merged.toFixed(1)}`);
  if (idleRoundsMax !== undefined && crowd.idleRounds > idleRoundsMax)
    problems.push(
      `G3: expected a volunteer to miss at most ${idleRoundsMax} rounds in a row, got ${crowd.idleRounds}`,
    );
  if (turnErrorMax !== undefined && crowd.turnError > turnErrorMax)
    problems.push(`G3: expected turns within ${turnErrorMax} rounds of those shown, got ${crowd.turnError}`);
  return problems;
}

/** What a plan's outcome lacks, beside what the judge saw. */
export function findProblems(plan: Plan, outcome: Outcome): string[] {
  const {
    membersAtEnd,
    moves,
    certifiesAll,
    convicts,
    goodputPercent = 0,
    commitMsMax,
    distanceMax,
    stallMsMax,
    disputedMax = 0,
  } = plan;
  const problems = [...outcome.problems];
  if (problems.length > 0) return problems;
  if (membersAtEnd !== undefined && outcome.members !== membersAtEnd)
    problems.push(`G3: expected ${membersAtEnd} members at the end, got ${outcome.members}`);
  const { move = 0 } = outcome.performed;
  if (moves !== undefined && move !== moves)
    problems.push(`G7: expected ${moves} moves to a successor, got ${move}`);
  if (certifiesAll && outcome.expired > 0)
    problems.push(`G4: expected every contribution in a block, ${outcome.expired} expired`);
  if (convicts && convicts.join() !== outcome.convictedByAll.join())
    problems.push(
      `G5: expected ${convicts} convicted by all, got ${outcome.convictedByAll} of ${outcome.convicted}`,
    );
  const goodput = (100 * outcome.tokensCertified) / Math.max(1, outcome.tokensTrained);
  if (goodput < goodputPercent)
    problems.push(`G3: expected ${goodputPercent} % of the tokens certified, got ${goodput.toFixed(1)}`);
  if (outcome.disputed > disputedMax)
    problems.push(`G4: expected at most ${disputedMax} disputed pieces of work, got ${outcome.disputed}`);
  const [, distance] = outcome.distance;
  if (distanceMax !== undefined && distance > distanceMax)
    problems.push(
      `G3: expected θ within ${distanceMax} of the target of honest peers, got ${distance.toFixed(4)}`,
    );
  const { commitMs, finalAtMs } = outcome;
  const stallMs = finalAtMs.reduce(
    (most, atMs, height) => Math.max(most, atMs - (finalAtMs[height - 1] ?? atMs)),
    0,
  );
  if (stallMsMax !== undefined && stallMs > stallMsMax)
    problems.push(`G3: expected at most ${stallMsMax} ms between two rounds, got ${Math.round(stallMs)}`);
  const median = quantile(commitMs, 0.5);
  const mean = commitMs.reduce((sum, ms) => sum + ms, 0) / Math.max(1, commitMs.length);
  if (commitMsMax && (median > commitMsMax.median || mean > commitMsMax.mean))
    problems.push(
      `G3: expected rounds certified within ${commitMsMax.median} ms (median) and ${commitMsMax.mean} ms (mean), ` +
        `got ${Math.round(median)} and ${Math.round(mean)}`,
    );
  return [...problems, ...crowdProblems(plan, outcome)];
}

/** An error that the code under test throws; an assertion that names a guarantee is a problem of that guarantee. */
export function problemOf(error: unknown): string {
  const { message } = error as Error;
  const asserted = /^assertion failed: (G\d: .*)$/.exec(message)?.[1];
  return asserted ? `${asserted} (asserted)` : `threw: ${message}`;
}
