/** The end of a run: what the ledger and the founders say, kept in a setting, and what this founder wants. */
import type { PeerId, RunConfig } from '@murmuration/base';
import type { ReplicaView } from '@murmuration/protocol';
import { genesisState } from '@murmuration/protocol';
import type { Store } from '@murmuration/store';
import { patienceRounds } from '../defaults.ts';
import { getJson, putJson } from '../json-settings.ts';

const setting = 'run-end';

/** A run's last round and the pending requests to change it, as a peer saved them. */
export interface KnownEnd {
  /** The run's last round. */
  readonly rounds: number;
  /** How often founders have moved it, and in which round they did it last. */
  readonly number: number;
  readonly height: number;
  /** What founders want instead, as long as too few of them want the same. */
  readonly wanted: readonly { readonly founder: PeerId; readonly rounds: number }[];
}

/** Returns the run's last round as the peer saved it, or else as first configured. */
export const knownEnd = (store: Pick<Store, 'getSetting'>, run: RunConfig): KnownEnd =>
  getJson(store, setting) ?? {
    rounds: run.rounds,
    number: 0,
    height: 0,
    ...(run.follows && genesisState(run).end),
    wanted: [],
  };

/** Keeps it for whoever looks into the folder, if it has changed. */
export function saveEnd(
  store: Pick<Store, 'getSetting' | 'putSetting'>,
  { end, endings }: Pick<ReplicaView, 'end' | 'endings'>,
): void {
  const wanted = endings.map(({ founder, rounds }) => ({ founder, rounds }));
  const known: KnownEnd = { ...end, wanted };
  if (JSON.stringify(known) !== JSON.stringify(getJson(store, setting))) putJson(store, setting, known);
}

/**
 * With which round a founder's peer lets the run end that was measured in `round`, after `patience` rounds without a
 * better one: that of another founder who wants an earlier end, or one that leaves time to agree. Rounds before the end
 * was moved last do not count: whoever lets a run go on wants to see more of it.
 */
export function endWithoutProgress(
  patience: number,
  { round, best }: { readonly round: number; readonly best: number },
  { end, endings }: Pick<ReplicaView, 'end' | 'endings'>,
): number | undefined {
  if (round < Math.max(best, end.height) + patience) return undefined;
  const others = endings.map(({ rounds }) => rounds).filter((rounds) => rounds > round + 1);
  const rounds = Math.min(...others, round + patienceRounds);
  return rounds < end.rounds ? rounds : undefined;
}

/** A founder's request for a new last round; `number` is the `KnownEnd.number` that it replaces. */
export interface WantedEnd {
  readonly rounds: number;
  readonly number: number;
}
