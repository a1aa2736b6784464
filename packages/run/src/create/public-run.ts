/** A new run whose first peer hosts a pool is public. */
import { type RunConfig, second } from '@murmuration/base';
import type { RunSettings } from './settings.ts';

export const poolSettingIn = (settings: Partial<RunSettings>): string | undefined =>
  (['minRound', 'anonymousShare'] as const).find((key) => settings[key] !== undefined);

export const poolsOf = ({
  minRound,
  anonymousShare,
}: Partial<RunSettings>): Partial<NonNullable<RunConfig['pools']>> => ({
  ...(minRound !== undefined && { roundMs: Math.round(minRound * second) }),
  ...(anonymousShare !== undefined && { anonymousShare }),
});
