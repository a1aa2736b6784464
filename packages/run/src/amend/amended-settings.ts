/** The settings that founders can change, named as the flags of `murmur amend`. */

import { formatFor, parseRunConfig, type RunConfig } from '@murmuration/base';
import { deltaBytesMax, messageBytesMax, statisticsCount } from '@murmuration/delta';
import { afterHold } from '@murmuration/peer';
import { foundersNeeded } from '@murmuration/protocol';
import { type Setting, type SettingName, settingTable } from '../create/setting-table.ts';
import { flagOf, type RunSettings, withStored } from '../create/settings.ts';
import { badOption } from '../errors.ts';
import { innerOf, type RunProgress } from './amended-inner.ts';

type Amendable = {
  [Name in SettingName]: (typeof settingTable)[Name] extends { amendable: true } ? Name : never;
}[SettingName];

/** `founder` adds founders. */
export type AmendedSettings = Partial<Pick<RunSettings, Amendable>>;

function checkWish({ pools }: RunConfig, wish: AmendedSettings): void {
  for (const name of Object.keys(wish)) {
    const setting: Setting | undefined = settingTable[name as SettingName];
    if (!setting?.amendable)
      throw badOption(`An amendment cannot change ${flagOf(name)}. Create a new run from \`murmur export\`.`);
    if (!pools && setting.stored?.[0].startsWith('pools.'))
      throw badOption(`Cannot change ${flagOf(name)}: this run has no pools. Omit it.`);
  }
  if (settingTable.bits.schema.safeParse(wish.bits).error)
    throw badOption(`--bits must be 1, 2, 4 or 8, got ${wish.bits}.`);
}

function deltaOf(before: RunConfig, { delta, initial, probe }: RunConfig): RunConfig['delta'] {
  const { k, kMin, moments, statistics } = delta;
  return {
    ...delta,
    kMin: kMin === before.delta.k ? k : Math.min(kMin, k),
    blobBytesMax:
      deltaBytesMax(initial.parameters, delta, moments?.values ?? 0, statisticsCount(statistics)) +
      (probe ? messageBytesMax(probe) : 0),
  };
}

function roundOf(
  before: RunConfig,
  { round, pools }: RunConfig,
  { grace }: AmendedSettings,
): RunConfig['round'] {
  if (grace === undefined && !pools) return round;
  const waitMs = Math.max(round.graceMs, round.durationMaxMs - (before.pools?.roundMs ?? 0));
  return { ...round, durationMaxMs: afterHold(waitMs, pools?.roundMs) };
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
  progress: RunProgress = {},
): RunConfig {
  checkWish(run, wish);
  const changed = withStored(run, wish);
  const { follows: _, spares = [], ...kept } = changed;
  const left = spares.filter((spare) => !without.includes(spare));
  const signers = foundersOf(run, wish, without);
  // Of fewer keys, a quorum is all of them.
  const hasSpares =
    left.length > 0 && signers.founders.length + left.length >= (run.quorum === 'crash' ? 3 : 4);
  const settings = {
    ...kept,
    ...signers,
    ...(hasSpares && { spares: left }),
    inner: innerOf(changed, wish, progress),
    round: roundOf(run, changed, wish),
    delta: deltaOf(run, changed),
  };
  return parseRunConfig({ ...settings, protocol: formatFor(settings) });
}
