import { choiceNames, choicesOfRun, conflictIn } from './combinations.ts';
import { maskedParametersMax } from './masked-size.ts';
import { problemOfOrder, problemOfPlan } from './plan-checks.ts';
import { earlierKMax, formatFor } from './run-format.ts';
import { type RunConfig, signersMax } from './run-schema.ts';
import { classNamesOf, isMultiLabel, textColumnOf } from './sample-kinds.ts';

/** What is wrong with settings that are each right by itself. */
export function problemBetween(run: RunConfig): string | undefined {
  const { founders, invitationSignatures, outer, rounds, delta } = run;
  const { schedule } = run.inner;
  if (new Set(founders).size !== founders.length) return 'founders: expected different peers';
  if (invitationSignatures > founders.length)
    return `invitationSignatures: expected at most ${founders.length} (the founders), got ${invitationSignatures}`;
  const starts = outer.map(({ fromRound }) => fromRound);
  const rises = starts.every((start, index) => index === 0 || start > (starts[index - 1] as number));
  if (starts[0] !== 0 || !rises) return `outer: expected rising fromRound that start at 0, got ${starts}`;
  if (schedule.kind === 'wsd' && schedule.decayRounds > rounds)
    return `inner.schedule.decayRounds: expected at most ${rounds} (the rounds), got ${schedule.decayRounds}`;
  const { contributionsMax } = run.aggregation;
  if ((run.trusted?.minPeers ?? 1) > contributionsMax)
    return `trusted.minPeers: expected at most ${contributionsMax} (the contributions of a round), got ${run.trusted?.minPeers}`;
  if ((delta.localFrom ?? 0) >= run.initial.parameters)
    return `delta.localFrom: expected less than ${run.initial.parameters} (the parameters), got ${delta.localFrom}`;
  if (delta.kMin > delta.k) return `delta.kMin: expected at most ${delta.k} (delta.k), got ${delta.kMin}`;
  return (
    problemOfFormat(run) ??
    problemOfStatistics(run) ??
    problemOfProbe(run) ??
    problemOfSpares(run) ??
    problemOfMembership(run) ??
    problemOfWeights(run) ??
    problemOfEvaluation(run) ??
    problemOfSites(run) ??
    problemOfCombination(run) ??
    problemOfLabels(run) ??
    problemOfStudy(run) ??
    problemOfPart(run)
  );
}

function problemOfFormat(run: RunConfig): string | undefined {
  const format = formatFor(run);
  if (run.protocol < format && run.delta.k > earlierKMax)
    return `delta.k: expected at most ${earlierKMax} before format ${format}, got ${run.delta.k}`;
  return run.protocol === format
    ? undefined
    : `protocol: expected ${format}, as the newest of these settings needs, got ${run.protocol}`;
}

function problemOfStatistics({ delta, initial }: RunConfig): string | undefined {
  const ranges = (delta.statistics ?? [])
    .flatMap(({ mean, variance, channels }) =>
      [mean, variance].map((start) => ({ start, end: start + channels })),
    )
    .sort((a, b) => a.start - b.start);
  return ranges.some(({ end }, index) => end > (ranges[index + 1]?.start ?? initial.parameters))
    ? `delta.statistics: expected disjoint ranges within ${initial.parameters} parameters`
    : undefined;
}

/** Counts cannot be verified, and a probe ends the run by itself. */
function problemOfProbe({ probe, trusted, sites, delta, initial }: RunConfig): string | undefined {
  if (!probe) return undefined;
  if (!trusted?.earlyStopping || sites || delta.statistics || delta.localFrom)
    return 'probe: expected a trusted run with early stopping, and without sites, running statistics or a local part';
  const ranges = [
    { start: probe.weight, length: probe.classes * probe.width },
    { start: probe.bias, length: probe.classes },
    ...probe.adapters,
  ].sort((a, b) => a.start - b.start);
  return probe.state >= initial.parameters ||
    ranges.some(({ start, length }, at) => start + length > (ranges[at + 1]?.start ?? probe.state))
    ? `probe: expected disjoint ranges before its state, within ${initial.parameters} parameters`
    : undefined;
}

/** Spares stand in for founders that are gone, and reopen nothing without a founder. */
function problemOfSpares({ quorum, founders, spares }: RunConfig): string | undefined {
  if (!spares) return undefined;
  const all = [...founders, ...spares];
  if (new Set(all).size !== all.length) return 'spares: expected different keys, none of them a founder';
  if (spares.length > founders.length)
    return `spares: expected at most ${founders.length} (as many as founders), got ${spares.length}`;
  // Of fewer a quorum is all of them.
  const least = quorum === 'crash' ? 3 : 4;
  return all.length < least || all.length > signersMax
    ? `spares: expected ${least} to ${signersMax} founders and spares together in a ${quorum} run, got ${all.length}: name another one`
    : undefined;
}

/** Nobody can verify a count, and a large one would outweigh every defense. */
function problemOfWeights({ aggregation, inner, scores, trusted }: RunConfig): string | undefined {
  const { weights, rule, before, liars } = aggregation;
  if (weights !== 'samples' && (inner.decaySamples || 'restarts' in inner.schedule))
    return 'aggregation.weights: inner.decaySamples and inner.schedule.restarts need samples.';
  return weights === 'samples' && (!trusted || rule !== 'mean' || before || liars || scores?.weigh)
    ? 'aggregation.weights: samples needs a trusted run without robust aggregation, because a peer can overstate its count. Use equal or text.'
    : undefined;
}

/** What is safe only where nobody lies. */
function problemOfMembership({ quorum, membership, trusted }: RunConfig): string | undefined {
  if (quorum === 'crash') return undefined;
  if (trusted) return 'trusted: expected none in a byzantine run';
  const keys = ['earnedAfter', 'silentAfter', 'stallMs'] as const;
  const set = keys.find((key) => membership[key] !== 0);
  return set && `membership.${set}: expected 0 in a byzantine run, got ${membership[set]}`;
}

function problemOfCombination(run: RunConfig): string | undefined {
  if (run.pools && run.trusted)
    return 'pools: expected none in a trusted run, where every peer counts as a member';
  const conflict = conflictIn(choicesOfRun(run));
  if (!conflict) return undefined;
  const [first, second] = conflict.features;
  return `${first === 'secure' ? 'sites' : first}: expected none with ${choiceNames[second]}, because ${conflict.reason}`;
}

function problemOfEvaluation({ evaluation }: RunConfig): string | undefined {
  const names = evaluation?.sets.map(({ name }) => name) ?? [];
  return new Set(names).size < names.length ? 'evaluation.sets: expected different names' : undefined;
}

function problemOfSites({ sites, delta, initial }: RunConfig): string | undefined {
  if (!sites) return undefined;
  if (sites.some((site, at) => site <= (sites[at - 1] ?? '')))
    return 'sites: expected different peers, sorted';
  if (delta.moments || delta.shift)
    return 'sites: expected no shift and no shared moments, since all sites have one optimizer';
  return initial.parameters > maskedParametersMax
    ? `sites: expected at most ${maskedParametersMax} trainable parameters, got ${initial.parameters}`
    : undefined;
}

function problemOfLabels({ data, study }: RunConfig): string | undefined {
  if (isMultiLabel(data) && !classNamesOf(data)) return 'data.multiLabel: expected classes';
  return data.kind === 'table' && isMultiLabel(data) && (!textColumnOf(data) || data.survival || study)
    ? 'data.label.multiLabel: expected a column of text, and neither survival nor a study'
    : undefined;
}

function problemOfStudy({ study, sites, privacy, data }: RunConfig): string | undefined {
  if (!study) return undefined;
  if (!sites || privacy || data.kind !== 'table') return 'study: expected sites, a table and no privacy';
  const classes = classNamesOf(data)?.length ?? 0;
  if (data.survival && (classes < 2 || (classes > 2 && study.plan?.training !== false)))
    return 'data.label: expected censoring and an event, and competing events only without training';
  const problem =
    (study.plan && problemOfPlan(study.plan, data)) ?? problemOfOrder(study.ordered ?? [], data);
  return problem && `study.plan: ${problem}`;
}

/** A part's name is typed in commands and API requests, by people in any country. */
export const problemOfPartName = (name: string): string | undefined =>
  /^[a-z0-9][a-z0-9._-]{0,31}$/.test(name) && name !== 'trunk'
    ? undefined
    : 'expected up to 32 lower-case ASCII letters, digits, dots, hyphens and underscores, such as wolof, and not trunk';

function problemOfPart({ partOf, name }: RunConfig): string | undefined {
  const problem = partOf && problemOfPartName(name);
  return problem && `name: ${problem}`;
}
