/** What an amendment changes, for whoever signs it, accepts it or reads the ledger. */
import type { PeerId, RunConfig } from '@murmuration/base';
import { genesisHeightOf } from '@murmuration/base/internal';
import { differencesOf, type SettingChange } from '@murmuration/protocol/internal';

export interface AmendmentPlan {
  /** The amendment's own round number. Rounds from there on are the successor's. */
  readonly round: number;
  /** The round whose model training returns to; `null` without a roll-back. */
  readonly back: number | null;
  readonly changes: readonly SettingChange[];
  readonly excluded: readonly PeerId[];
  readonly newSecret: boolean;
}

export const planOf = (run: RunConfig, successor: RunConfig): AmendmentPlan => ({
  round: genesisHeightOf(successor),
  back: successor.follows?.back ?? null,
  changes: differencesOf(run, successor),
  excluded: successor.follows?.excluded ?? [],
  newSecret: successor.follows?.secret !== run.follows?.secret,
});
