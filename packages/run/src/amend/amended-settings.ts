/** The settings that founders can change, named as the flags of `murmur amend`. */

import { formatFor, parseRunConfig, type RunConfig, second } from '@murmuration/base';
import { skippedRoundsOf } from '@murmuration/base/internal';
import { deltaBytesMax, statisticsCount } from '@murmuration/delta';
import { afterHold } from '@murmuration/peer/internal';
import { foundersNeeded } from '@murmuration/protocol';
import { scheduleOf } from '../create/found-options.ts';
import { poolSettingIn, poolsOf } from '../create/public-run.ts';
import { flagOf, type RunSettings } from '../create/settings.ts';
import { badOption } from '../errors.ts';

export const amendableSettings = [
  'learningRate',
  'schedule',
  'decayRounds',
  'weightDecay',
  'rounds',
  'steps',
  'accumulate',
  'k',
  'bits',
  'grace',
  'weights',
  'minRound',
  'anonymousShare',
  'founder',
] as const;

/** `founder` adds founders. */
export type AmendedSettings = Partial<Pick<RunSettings, (typeof amendableSettings)[number]>>;

function innerOf({ inner, ...run }: RunConfig, wish: AmendedSettings): RunConfig['inner'] {
  const { learningRate, weightDecay, accumulate } = { ...inner, ...wish };
  const rounds = (wish.rounds ?? run.rounds) - skippedRoundsOf(run);
  const kind = wish.schedule ?? (wish.decayRounds === undefined ? undefined : 'wsd');
  return {
    ...inner,
    learningRate,
    weightDecay,
    accumulate,
    ...(kind && { schedule: scheduleOf({ ...wish, schedule: kind, rounds }) }),
  };
}

function deltaOf({ delta, initial }: RunConfig, wish: AmendedSettings): RunConfig['delta'] {
  const { k, bits } = { ...delta, ...wish };
  if (![1, 2, 4, 8].includes(bits)) throw badOption(`--bits must be 1, 2, 4 or 8, got ${bits}.`);
  const blobBytesMax = deltaBytesMax(
    initial.parameters,
    { k, bits },
    delta.moments?.values ?? 0,
    statisticsCount(delta.statistics),
  );
  return { ...delta, k, kMin: delta.kMin === delta.k ? k : Math.min(delta.kMin, k), bits, blobBytesMax };
}

function roundOf({ round }: RunConfig, { steps = round.steps, grace }: AmendedSettings): RunConfig['round'] {
  if (grace === undefined) return { ...round, steps };
  const graceMs = Math.round(grace * second);
  return { ...round, steps, graceMs, durationMaxMs: Math.max(round.durationMaxMs, graceMs) };
}

function withPools(
  { pools: before }: RunConfig,
  wish: AmendedSettings,
  round: RunConfig['round'],
): Pick<RunConfig, 'round' | 'pools'> {
  const idle = !before && poolSettingIn(wish);
  if (idle) throw badOption(`Cannot change ${flagOf(idle)}: this run has no pools. Omit it.`);
  if (!before) return { round };
  const pools = { ...before, ...poolsOf(wish) };
  const waitMs = Math.max(round.graceMs, round.durationMaxMs - before.roundMs);
  return { pools, round: { ...round, durationMaxMs: afterHold(waitMs, pools.roundMs) } };
}

function foundersOf(
  run: RunConfig,
  { founder = [] }: AmendedSettings,
  without: readonly string[],
): Pick<RunConfig, 'founders' | 'invitationSignatures'> {
  const founders = [...new Set([...run.founders, ...(founder as RunConfig['founders'])])].filter(
    (peer) => !without.includes(peer),
  );
  const needed = run.quorum === 'byzantine' ? foundersNeeded({ founders }) : run.invitationSignatures;
  return { founders, invitationSignatures: Math.min(needed, founders.length) };
}

/** Without `follows`. Throws `RunConfigError`. */
export function amendedSettings(
  run: RunConfig,
  wish: AmendedSettings,
  without: readonly string[],
): RunConfig {
  const { follows: _, spares = [], ...kept } = run;
  const { weights: before = 'equal', ...aggregation } = run.aggregation;
  const { weights = before, rounds = run.rounds } = wish;
  const left = spares.filter((spare) => !without.includes(spare));
  const signers = foundersOf(run, wish, without);
  // Of fewer keys, a quorum is all of them.
  const hasSpares =
    left.length > 0 && signers.founders.length + left.length >= (run.quorum === 'crash' ? 3 : 4);
  const settings = {
    ...kept,
    ...signers,
    ...(hasSpares && { spares: left }),
    rounds,
    inner: innerOf(run, wish),
    ...withPools(run, wish, roundOf(run, wish)),
    delta: deltaOf(run, wish),
    aggregation: { ...aggregation, ...(weights !== 'equal' && { weights }) },
  };
  return parseRunConfig({ ...settings, protocol: formatFor(settings) });
}
