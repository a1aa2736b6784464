import type { Cid, PeerId, RunConfig } from '@murmuration/base';
import { excludedPeers, knownNicknames, lastStatus, type SavedStatus, storedChain } from '@murmuration/peer';
import { readLedgerEntry } from '@murmuration/protocol';
import { processUsing, type Store } from '@murmuration/store';
import { amendmentsOf, type PastAmendment } from '../audit/amendment-plan.ts';
import { evaluationsOf, type RunEvaluations } from '../audit/evaluations-of.ts';

/** A run's aggregation and voting settings. */
export type RunRules = Pick<RunConfig, 'aggregation' | 'scores' | 'quorum' | 'pools'>;

/** The state of a run, as stored in a data directory. */
export interface RunStatus {
  readonly runId: Cid;
  /** Those that led to this run, the oldest first; absent without any. */
  readonly amendments?: readonly PastAmendment[];
  /** This peer's id. */
  readonly peer: PeerId;
  /** The peer's process id, if it is running. */
  readonly pid: number | null;
  /** Whether connecting requires the secret in the run's link. */
  readonly closed: boolean;
  readonly excluded: readonly PeerId[];
  /** Of this peer and others, by their ids; absent if none is known. They are not unique. */
  readonly nicknames?: Readonly<Record<string, string>>;
  /** Height of the newest final block, and the state root after it, hex; `null` before the first. */
  readonly round: number;
  readonly stateRoot: string | null;
  /** `null` while the run's settings are not here. */
  readonly rules: RunRules | null;
  /** Evaluation results and releases; `null` in a run without evaluation sets. */
  readonly evaluations: RunEvaluations | null;
  /** The peer's last saved status; `null` before its first start. */
  readonly status: SavedStatus | null;
}

const rulesOf = ({ aggregation, scores, quorum, pools }: RunConfig): RunRules => ({
  ...(pools && { pools }),
  aggregation,
  quorum,
  ...(scores && { scores }),
});

/** `run` is absent until the peer has fetched the run's settings. */
export function readStatus(store: Store, runId: Cid, run: RunConfig | undefined): RunStatus {
  const round = store.lastHeight() ?? 0;
  const [newest] = store.entries(round, 1);
  const nicknames = knownNicknames(store);
  return {
    runId,
    ...(run?.follows && { amendments: amendmentsOf(storedChain(store)) }),
    peer: store.identity.peer,
    pid: processUsing(store.directory) ?? null,
    closed: store.runSecret !== undefined,
    excluded: excludedPeers(store),
    ...(nicknames.size > 0 && { nicknames: Object.fromEntries(nicknames) }),
    round,
    stateRoot: newest ? readLedgerEntry(newest.bytes, runId).stateRoot.toHex() : null,
    rules: run ? rulesOf(run) : null,
    evaluations: (run && evaluationsOf(store, run)) ?? null,
    status: lastStatus(store) ?? null,
  };
}
