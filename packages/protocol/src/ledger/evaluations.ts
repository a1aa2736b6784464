/** What members find on the run's evaluation sets, and what a quorum of voters agrees on. */
import type { PeerId, RunConfig } from '@murmuration/base';
import type { Contribution } from '../block.ts';
import { agreedKept, reportsKept, resultTolerance } from '../defaults.ts';
import type { AgreedResults } from '../results.ts';
import { type Membership, quorumOf } from '../roster.ts';
import { lowerMedian } from '../weights.ts';

interface Report extends AgreedResults {
  readonly peer: PeerId;
}

export interface Evaluations {
  /** Of states that no quorum agreed on yet: who found what. */
  readonly reports: readonly Report[];
  /** The newest results that a quorum agreed on, oldest first. */
  readonly agreed: readonly AgreedResults[];
}

export interface EvaluationsPart {
  /** What members found on the run's evaluation sets; only in runs that have some. */
  readonly evaluations?: Evaluations;
}

interface StateBefore extends EvaluationsPart, Pick<Membership, 'voters'> {
  readonly recent: readonly { readonly height: number }[];
}

export const noEvaluations: Evaluations = { reports: [], agreed: [] };

/** R130: What voters report with the contributions of a block on this state, each of its newest heights once. */
function reportsWith(
  { evaluations = noEvaluations, voters, recent }: StateBefore,
  contributions: readonly Contribution[],
): readonly Report[] {
  const { reports, agreed } = evaluations;
  const [newest, settled] = [recent.at(-1)?.height ?? 0, agreed.at(-1)?.height ?? 0];
  return contributions.reduce<readonly Report[]>(
    (before, { author, testimony }) => {
      const { height = 0, values = [] } = testimony?.results ?? {};
      if (height <= settled || height > newest || !voters.includes(author)) return before;
      const own = before.filter(({ peer }) => peer === author);
      if (own.some((report) => report.height === height)) return before;
      const kept = [...own, { height, values, peer: author }]
        .sort((a, b) => a.height - b.height)
        .slice(-reportsKept);
      return [...before.filter(({ peer }) => peer !== author), ...kept];
    },
    reports.filter(({ peer }) => voters.includes(peer)),
  );
}

/** R131: The lower median for each set, if a quorum is near it in every one. */
function agreementOf(reports: readonly Report[], quorum: number): readonly number[] | undefined {
  if (reports.length < quorum) return undefined;
  const ofSets = reports[0]?.values.map((_, set) => reports.map(({ values }) => values[set] as number)) ?? [];
  const medians = ofSets.map((found) => lowerMedian(found) as number);
  const areAgreed = ofSets.every((found, set) => {
    const near = found.filter((value) => Math.abs(value - (medians[set] as number)) <= resultTolerance);
    return near.length >= quorum;
  });
  return areAgreed ? medians : undefined;
}

/** The evaluations after a block with these contributions; `state` is that before it. */
export function nextEvaluations(
  { quorum }: Pick<RunConfig, 'quorum'>,
  state: StateBefore,
  contributions: readonly Contribution[],
): Evaluations {
  const reports = reportsWith(state, contributions);
  const needed = quorumOf(quorum, state.voters.length);
  const heights = [...new Set(reports.map(({ height }) => height))].sort((a, b) => a - b);
  const found = heights.flatMap((height) => {
    const values = agreementOf(
      reports.filter((report) => report.height === height),
      needed,
    );
    return values ? [{ height, values }] : [];
  });
  const settled = found.at(-1)?.height ?? 0;
  return {
    reports: reports.filter(({ height }) => height > settled),
    agreed: [...(state.evaluations?.agreed ?? []), ...found].slice(-agreedKept),
  };
}
