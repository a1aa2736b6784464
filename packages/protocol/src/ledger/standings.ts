/**
 * What members' scores say of the authors of contributions: a function of the blocks, so anyone can recompute it.
 *
 * Every eighth block ends a **period**. Members then measure what the deltas that each author had in it do to the loss on
 * their own held-out data, and say so in their next contributions. When the next period ends, medians are taken of what
 * they said. Two things are kept of each author: whether its deltas harm most others, and whether they do anything that
 * chance would not do as well. An honest peer with data that nobody else has does something, and it harms the others
 * too: where the model is between theirs and its own, each step to one side is one away from the other. So only harm counts
 * that is far beyond that.
 */
import type { PeerId, RunConfig } from '@murmuration/base';
import type { Contribution } from '../block.ts';
import { once } from '../collections.ts';
import {
  harmMax,
  harmMin,
  harmUnitMin,
  idleShare,
  scoredEvery,
  scoresNeeded,
  scoringQuorum,
  standingFloor,
  standingPeriods,
  standingPeriodsMin,
  standingsKept,
  trustGrowth,
  workTrace,
} from '../defaults.ts';
import { type Membership, memberOf } from '../roster.ts';
import { type Scores, scoresMax } from '../statements/testimony.ts';

export interface Standing {
  readonly peer: PeerId;
  /** Periods in which it was scored. */
  readonly scored: number;
  /** What its deltas do to the loss of most others, in what chance would do: negative where they harm. */
  readonly help: number;
  /** The same without signs: how much they do at all. */
  readonly trace: number;
  /** What harm has left of its weight. It returns slowly: who counts little does little harm, and has not changed for that. */
  readonly trust: number;
}

/** What members say of the last period that has ended. */
interface ScoredPeriod {
  /** Of its last block. */
  readonly height: number;
  readonly authors: readonly PeerId[];
  readonly scores: readonly {
    readonly peer: PeerId;
    readonly places: readonly number[];
    readonly values: readonly number[];
  }[];
}

export interface Standings {
  readonly period: ScoredPeriod;
  /** Of the period that has not ended. */
  readonly authors: readonly PeerId[];
  /** Who was scored last comes last. */
  readonly peers: readonly Standing[];
}

export interface StandingsPart {
  /** What scores say of those who contributed lately; only in runs that have scores. */
  readonly standings?: Standings;
}

export const noStandings: Standings = {
  period: { height: 0, authors: [], scores: [] },
  authors: [],
  peers: [],
};

/** The newest height up to this one at which a period ends; 0 for none. */
export const scoredHeight = ({ scores }: Pick<RunConfig, 'scores'>, height: number): number =>
  scores ? height - (height % scoredEvery) : 0;

/** A score says the root of an effect, so that one byte has room for small and for large ones. */
const scoreMax = 127;
const scoresPerRoot = 8;

/** R125: The score for an effect on a member's loss, in what chance would do; positive where a delta helps. */
export const scoreOf = (effect: number): number =>
  Math.sign(effect) * Math.min(scoreMax, Math.round(scoresPerRoot * Math.sqrt(Math.abs(effect))));

/** Places have a byte. */
const placesMax = 256;

/** What a score says. */
const effectOf = (score: number): number => (score * Math.abs(score)) / (scoresPerRoot * scoresPerRoot);

/** R125: The authors of a period with those of its next block, in the order in which they appear. */
export const withAuthors = (
  authors: readonly PeerId[],
  contributions: readonly Pick<Contribution, 'author'>[],
): readonly PeerId[] =>
  [...new Set([...authors, ...contributions.map(({ author }) => author)])].slice(0, placesMax);

/**
 * R126: Which authors one of them scores, by their places: those that come after it, and after the last the first. So
 * nobody chooses whom it judges, and each is judged by as many.
 */
export function scoredPlaces(authors: readonly PeerId[], scorer: PeerId): readonly number[] {
  const own = authors.indexOf(scorer);
  if (own < 0) return [];
  return Array.from(
    { length: Math.min(scoresMax, authors.length - 1) },
    (_, after) => (own + 1 + after) % authors.length,
  ).sort((a, b) => a - b);
}

/** R126: What a contribution adds to what is known of a period. */
function withScores(period: ScoredPeriod, peer: PeerId, { height, values }: Scores): ScoredPeriod {
  if (height !== period.height || period.scores.some((scores) => scores.peer === peer)) return period;
  const signed = new Int8Array(values);
  const wanted = new Set(scoredPlaces(period.authors, peer));
  const pairs = Array.from({ length: values.length / 2 }, (_, pair) => ({
    place: values[2 * pair] as number,
    value: signed[2 * pair + 1] as number,
  })).filter(({ place }) => wanted.has(place));
  if (pairs.length === 0) return period;
  const said = { peer, places: pairs.map(({ place }) => place), values: pairs.map(({ value }) => value) };
  return { ...period, scores: [...period.scores, said] };
}

/** The middle one; of two the one that speaks for the author, since half of the scorers may not speak against it. */
const middleOf = (values: readonly number[]): number =>
  [...values].sort((a, b) => a - b)[values.length >> 1] as number;

/** R127: What members found of an author, if most of those found something that were to score it. */
function effectsOf(
  { scores }: ScoredPeriod,
  place: number,
  scorers: readonly (readonly number[])[],
): readonly number[] | undefined {
  const asked = scorers.filter((places) => places.includes(place)).length;
  const found = scores.flatMap(({ places, values }) => {
    const at = places.indexOf(place);
    return at < 0 ? [] : [effectOf(values[at] as number)];
  });
  return found.length >= Math.max(scoresNeeded, scoringQuorum * asked) ? found : undefined;
}

/** A mean of the first ones, of which the neutral one is the first, and then one that forgets. */
const meanWith = (mean: number, value: number, scored: number): number =>
  mean + (value - mean) / Math.min(scored + 1, standingPeriods);

/** From `from` on a value counts 1, from `to` on the floor, and between them evenly. */
const share = (value: number, from: number, to: number): number =>
  value >= from ? 1 : Math.max(standingFloor, (value - to) / (from - to));

/** How much the deltas of a usual author do. */
const usualTrace: (peers: readonly Standing[]) => number = once((peers) =>
  middleOf(peers.map(({ trace }) => trace)),
);

/** R128: What harm leaves of the weight of an author that was just judged. */
function trustOf({ scored, help, trust }: Standing, usual: number): number {
  if (scored < standingPeriodsMin) return 1;
  const unit = Math.max(harmUnitMin, usual);
  return Math.min(trustGrowth * trust, share(help, -harmMin * unit, -harmMax * unit));
}

/** R127: What the scores of a period change about its authors. */
function judge(
  peers: readonly Standing[],
  period: ScoredPeriod,
  isMember: (peer: PeerId) => boolean,
): readonly Standing[] {
  const { authors } = period;
  const standings = new Map(peers.map((standing) => [standing.peer, standing]));
  const judged = new Set<PeerId>();
  const scorers = authors.filter(isMember).map((peer) => scoredPlaces(authors, peer));
  for (const [place, peer] of authors.entries()) {
    const effects = effectsOf(period, place, scorers);
    if (!effects) continue;
    const before = standings.get(peer) ?? { peer, scored: 0, help: 0, trace: workTrace, trust: 1 };
    const scored = before.scored + 1;
    judged.add(peer);
    standings.delete(peer);
    standings.set(peer, {
      ...before,
      scored,
      help: meanWith(before.help, middleOf(effects), scored),
      trace: meanWith(before.trace, middleOf(effects.map(Math.abs)), scored),
    });
  }
  const kept = [...standings.values()].slice(-standingsKept);
  return kept.map((standing) =>
    judged.has(standing.peer) ? { ...standing, trust: trustOf(standing, usualTrace(kept)) } : standing,
  );
}

/** The standings after a block of this height with these contributions; `state` is that before it. */
export function nextStandings(
  run: Pick<RunConfig, 'scores'>,
  state: StandingsPart & Pick<Membership, 'members'>,
  height: number,
  contributions: readonly Contribution[],
): Standings {
  const isMember = (peer: PeerId): boolean => memberOf(state, peer) !== undefined;
  const { peers, period, authors } = state.standings ?? noStandings;
  const known = contributions.reduce(
    (before, { author, testimony }) =>
      testimony?.scores && isMember(author) ? withScores(before, author, testimony.scores) : before,
    period,
  );
  const all = withAuthors(authors, contributions);
  if (scoredHeight(run, height) !== height) return { period: known, authors: all, peers };
  return {
    period: { height, authors: all, scores: [] },
    authors: [],
    peers: judge(peers, known, isMember),
  };
}

/** R128: By how much a peer's deltas count for what scores say of it: in (0, 1], 1 where nothing speaks against it. */
export function standingFactor({ standings }: Pick<StandingsPart, 'standings'>, peer: PeerId): number {
  const standing = standings?.peers.find((one) => one.peer === peer);
  if (!standings || !standing || standing.scored < standingPeriodsMin) return 1;
  const work = Math.min(workTrace, usualTrace(standings.peers) / 2);
  return Math.min(standing.trust, share(standing.trace, work, idleShare * work));
}
