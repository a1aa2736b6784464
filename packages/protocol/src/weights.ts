/**
 * What a block's clip and weight rules make of its contributions: only + × ÷ √ and comparisons on float64,
 * summed in the order of contribution CIDs, so that every platform gets the same bits.
 */
import { kappaMax, outerStepAt, type PeerId, type RunConfig } from '@murmuration/base';
import type { AggregationInput, BlockId, Contribution, Execution } from './block.ts';
import { clipFactor } from './defaults.ts';
import {
  dominantAbsentee,
  nextSampleCounts,
  type SampleCountsPart,
  totalOf,
} from './ledger/sample-counts.ts';
import { type KnownText, saidTexts } from './ledger/texts.ts';

/** The middle of the sorted values, the smaller one of two. `undefined` for none. */
export function lowerMedian(values: readonly number[]): number | undefined {
  const sorted = [...values].sort((a, b) => a - b);
  return sorted[Math.floor((sorted.length - 1) / 2)];
}

/** The lower median of the norms of these authors' contributions, of each author its newest: nobody has two votes. */
export function medianNorm(
  contributions: readonly Contribution[],
  counts: (author: PeerId) => boolean,
): number | undefined {
  const newest = new Map<PeerId, Contribution>();
  for (const contribution of contributions) {
    const { author, baseHeight } = contribution;
    if (counts(author) && baseHeight >= (newest.get(author)?.baseHeight ?? 0))
      newest.set(author, contribution);
  }
  return lowerMedian([...newest.values()].map(({ norm }) => norm));
}

/** R120: τ, from the median norm of a block's members and those of earlier blocks. */
export const clipBound = (norm: number, norms: readonly number[]): number =>
  clipFactor * Math.min(norm, lowerMedian(norms) ?? norm);

/** What the ledger knows of those who contribute. */
export interface KnownAuthors {
  /** Certified tokens. */
  readonly tokens: ReadonlyMap<PeerId, number>;
  /** Of members that were certified. */
  readonly texts: readonly KnownText[];
}

export interface WeightContext extends SampleCountsPart {
  readonly run: RunConfig;
  /** Of the block's epoch. */
  readonly members: readonly PeerId[];
  /** Lower medians of member norms of earlier blocks, oldest first. */
  readonly norms: readonly number[];
  /** Authors of earlier blocks, from which contributions may still come. */
  readonly lately: ReadonlySet<PeerId>;
  /** Where contributions count for the text behind them; absent: all text is alike. */
  readonly authors?: KnownAuthors;
  /** In (0, 1], where scores weigh: how much they leave of an author's weight. */
  readonly standingOf?: (author: PeerId) => number;
}

/**
 * How much a peer counts for so many distinct tokens, of which so many were certified with all passes: 1 in the first
 * pass over its text, and 1 ÷ ⁴√p in pass p. Who says that there is more text counts 1 at most.
 */
export const voiceOf = (text: number, tokens: number): number =>
  Math.sqrt(Math.sqrt(text / Math.max(text, tokens)));

interface Voices {
  readonly of: (peer: PeerId) => number;
  /** That of a member, of which so many others are above as may lie. */
  readonly highest: number;
}

/** How much authors count: for their text, and for what scores say of them. */
function voicesOf(
  { run, members, authors, standingOf = () => 1 }: WeightContext,
  contributions: readonly Contribution[],
): Voices {
  const texts = new Map(authors?.texts.map(({ peer, text }) => [peer, text]));
  for (const [peer, text] of saidTexts(contributions)) texts.set(peer, text);
  const voice = (peer: PeerId): number | undefined => {
    const text = texts.get(peer);
    if (!authors) return standingOf(peer);
    return text === undefined ? undefined : voiceOf(text, authors.tokens.get(peer) ?? 0) * standingOf(peer);
  };
  const ofMembers = members.flatMap((peer) => voice(peer) ?? []).sort((a, b) => b - a);
  const highest = ofMembers[Math.floor((run.aggregation.liars ?? 0) * ofMembers.length)] ?? 1;
  return { of: (peer) => Math.min(highest, voice(peer) ?? highest), highest };
}

const sumOf = (values: readonly number[]): number => values.reduce((sum, value) => sum + value, 0);

/**
 * What members bring, per member that is here or was lately: 1 when each has one delta. θ moves by what came and by no
 * more, so a delta counts as much whether others are late or not, and whether it is alone of its author or came with a
 * late one.
 */
function shareOf(
  { lately, members }: WeightContext,
  ofMembers: readonly Contribution[],
  { of, highest }: Voices,
): number {
  const brought = new Map<PeerId, number>();
  for (const { author } of ofMembers) brought.set(author, (brought.get(author) ?? 0) + 1);
  const expected = members.filter((peer) => brought.has(peer) || lately.has(peer));
  const sum = sumOf(expected.map((peer) => (brought.get(peer) ?? 0) * of(peer)));
  return sum / Math.max(highest, sumOf(expected.map(of)));
}

/** R140: In a trusted run every author counts as a member. */
function countedAsMembers(context: WeightContext, contributions: readonly Contribution[]): WeightContext {
  if (!context.run.trusted) return context;
  const authors = [...context.lately, ...contributions.map(({ author }) => author)];
  return { ...context, members: [...new Set([...context.members, ...authors])] };
}

const inputOf = (
  { cid, author, blob, blobBytes, base, norm }: Contribution,
  clip: number,
  weight: number,
): AggregationInput => ({ contribution: cid, author, blob, blobBytes, base, norm, clip, weight });

/**
 * R147, R148: FedAvg (McMahan et al. 2017). θ moves by Σ count · delta ÷ all samples of the run. That is linear in the
 * deltas, so a sample counts the same whoever else sent a coordinate, and whichever block has its delta.
 */
function weightedBySamples(
  context: WeightContext,
  height: number,
  contributions: readonly Contribution[],
): Pick<Execution, 'inputs' | 'kappa' | 'outerStep'> {
  if (contributions.length === 0) return { inputs: [], kappa: 0, outerStep: 0 };
  const { run } = context;
  const declared = saidTexts(contributions);
  const inputs = contributions.map((each) => inputOf(each, 1, declared.get(each.author) as number));
  const sum = sumOf(inputs.map(({ weight }) => weight));
  const counts = nextSampleCounts(context, height, contributions);
  const absentee = dominantAbsentee(counts, height - run.lateHeights);
  // Steps of any constant size would reach the optimum of the peers that remain. These have a finite sum.
  const fade = absentee ? run.lateHeights / (height - absentee.height) : 1;
  return {
    inputs,
    kappa: Math.min(kappaMax, sum / Math.sqrt(sumOf(inputs.map(({ weight }) => weight * weight)))),
    outerStep: outerStepAt(run, height - 1) * (sum / totalOf(counts)) * fade * fade,
  };
}

/**
 * R120 to R123: The execution of a block with these contributions, which are sorted by CID. With any there is at least
 * one by a member; the caller has checked that.
 */
export function executionOf(
  given: WeightContext,
  parent: BlockId,
  height: number,
  contributions: readonly Contribution[],
): Execution {
  if (given.samples) return { parent, height, ...weightedBySamples(given, height, contributions) };
  const context = countedAsMembers(given, contributions);
  const { run, norms } = context;
  const members = new Set(context.members);
  const ofMembers = contributions.filter(({ author }) => members.has(author));
  const normOfMembers = medianNorm(contributions, (author) => members.has(author)) ?? 0;
  const threshold = clipBound(normOfMembers, norms);
  const voices = voicesOf(context, contributions);
  const share = shareOf(context, ofMembers, voices);
  const weightOf = ({ author }: Contribution): number => voices.of(author);
  const ofGuests = contributions.filter(({ author }) => !members.has(author));
  const guestsMax = run.aggregation.guestShare * sumOf(ofMembers.map(weightOf));
  const guestFactor = Math.min(1, guestsMax / sumOf(ofGuests.map(weightOf)));

  const inputs = contributions.map((contribution) =>
    inputOf(
      contribution,
      run.trusted ? 1 : Math.min(1, threshold / contribution.norm),
      weightOf(contribution) * (members.has(contribution.author) ? 1 : guestFactor),
    ),
  );
  return {
    parent,
    height,
    inputs,
    kappa: Math.min(kappaMax, run.aggregation.kappa * Math.sqrt(share)),
    outerStep: outerStepAt(run, height - 1) * share,
  };
}
