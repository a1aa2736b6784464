/** What an amendment changes, for whoever signs it, accepts it or reads the ledger. */
import { type Cid, genesisHeightOf, type PeerId, type RunConfig } from '@murmuration/base';
import { differencesOf, type SettingChange } from '@murmuration/protocol';

/** The effects of an amendment: changed settings, roll-back, exclusions and a new secret. */
export interface AmendmentPlan {
  /** The amendment's own round number. Rounds from there on are the successor's. */
  readonly round: number;
  /** The round whose model training returns to; `null` without a roll-back. */
  readonly back: number | null;
  readonly changes: readonly SettingChange[];
  readonly excluded: readonly PeerId[];
  readonly newSecret: boolean;
  /** The first and last of this peer's certified rounds that are discarded; absent if none is. */
  readonly lost?: { readonly from: number; readonly to: number };
  /** Of a roll-back: peers that have not confirmed this peer's round as the newest, so that more may be lost. */
  readonly unconfirmed?: readonly PeerId[];
  /** Present if the run needs a newer format: the last connected peers that cannot follow. */
  readonly outdated?: readonly { readonly peer: PeerId; readonly version: string }[];
  /** About the round in which privacy budgets are spent, if the amendment adds steps that they do not cover. */
  readonly budgetEnd?: number;
  /** Describes a requested change that is not in `changes`. */
  readonly warning?: string;
}

export const planOf = (run: RunConfig, successor: RunConfig): AmendmentPlan => ({
  round: genesisHeightOf(successor),
  back: successor.follows?.back ?? null,
  changes: differencesOf(run, successor),
  excluded: successor.follows?.excluded ?? [],
  newSecret: successor.follows?.secret !== run.follows?.secret,
});

/** An amendment that has taken effect. */
export interface PastAmendment extends AmendmentPlan {
  /** The successor's id. */
  readonly runId: Cid;
}

/** Between the runs of a chain, the oldest first. Each lists only the exclusions that it adds. */
export const amendmentsOf = (
  chain: readonly { readonly run: RunConfig; readonly runId: Cid }[],
): readonly PastAmendment[] =>
  chain.flatMap(({ run, runId }, at) => {
    const before = chain[at - 1]?.run;
    if (!before) return [];
    const plan = planOf(before, run);
    return {
      ...plan,
      runId,
      excluded: plan.excluded.filter((peer) => !before.follows?.excluded.includes(peer)),
    };
  });
