/**
 * Where a newcomer begins that pins a checkpoint: the ledger state after that block and the few entries around it, from
 * any peer, verified against the block's name. What was verified is kept, so that later lives need nobody for it.
 */

import { type Cid, DigestError, digestOfCid, type PeerId } from '@murmuration/base';
import { NetworkError } from '@murmuration/network';
import {
  type Checkpoint,
  firstEntryOf,
  openCheckpoint,
  ProtocolError,
  readLedgerEntry,
} from '@murmuration/protocol';
import type { NamedRun } from '@murmuration/session';
import { hashBytes, type Store, verifySignature } from '@murmuration/store';
import { type Clock, sleep } from '../clock.ts';
import {
  checkpointEntries,
  checkpointPatienceMs,
  checkpointRetryMs,
  joinAskedMax,
  joinRoundsMax,
} from '../defaults.ts';
import { PeerError } from '../errors.ts';
import { getJson, putJson } from '../json-settings.ts';
import { type LedgerNetwork, offeredHeight } from '../ledger/fetch-epochs.ts';
import { isBounded } from '../pruning/retention.ts';
import { beginAt, skipAhead } from './skip-ahead.ts';

const pinSetting = 'checkpoint';

interface Components {
  readonly store: Store;
  readonly network: LedgerNetwork;
  readonly clock: Clock;
  onWait(): void;
}

/** Remembers the checkpoint of a link until what it stands for was fetched. */
export function pinCheckpoint(store: Pick<Store, 'putSetting'>, checkpoint: Checkpoint): void {
  putJson(store, pinSetting, checkpoint);
}

const wrong = (checkpoint: Checkpoint, reason: string): PeerError =>
  new PeerError(
    `Cannot use the link's trusted block ${checkpoint.block} at round ${checkpoint.height}: ${reason}. ` +
      'Ask a member for a new link.',
    { code: 'bad-checkpoint', ...checkpoint },
  );

/** A folder that has the round already must have the same block there. */
function compareWithStore(runId: Cid, checkpoint: Checkpoint, store: Store): void {
  const [entry] = store.entries(checkpoint.height, 1);
  if (!entry) return;
  const { id } = readLedgerEntry(entry.bytes, runId);
  if (id !== checkpoint.block) throw wrong(checkpoint, `this data directory has block ${id} there`);
}

/**
 * Lets an empty ledger begin at the link's trusted block, or else at a recent block if the run is long. Throws
 * `PeerError` `bad-checkpoint` when those who answer have another block than the trusted one.
 */
export async function fetchBase(init: NamedRun, components: Components, signal: AbortSignal): Promise<void> {
  const { store, network } = components;
  const checkpoint = getJson<Checkpoint>(store, pinSetting);
  if (checkpoint) compareWithStore(init.runId, checkpoint, store);
  if (store.firstHeight() !== undefined) return;
  if (checkpoint) components.onWait();
  const base = checkpoint && (await askAll({ ...init, checkpoint }, components, signal));
  if (base) return beginAt(store, init, base);
  for (const peer of isBounded(store) ? network.connected().slice(0, joinAskedMax) : [])
    if (await skipAhead({ ...init, peer, roundsMax: joinRoundsMax }, { store, network, signal })) return;
}

type PinnedRun = NamedRun & { readonly checkpoint: Checkpoint };

type Answer =
  | { readonly base: Uint8Array }
  | { readonly contradiction: string }
  | { readonly isExpired: boolean }
  | undefined;

async function ask(
  peer: PeerId,
  init: PinnedRun,
  { network }: Components,
  signal: AbortSignal,
): Promise<Answer> {
  const { run, checkpoint } = init;
  const first = firstEntryOf(run, checkpoint);
  const countMax = checkpoint.height - first + checkpointEntries;
  try {
    const entries = await network.fetchEntries(peer, first, { countMax, signal });
    const entry = entries[checkpoint.height - first];
    if (!entry) return { isExpired: (await offeredHeight(peer, { network, signal })) > checkpoint.height };
    const state = await network.fetchState(peer, checkpoint.height, { signal });
    if (!state && readLedgerEntry(entry.bytes, init.runId).id === checkpoint.block)
      return { isExpired: true };
    return {
      base: openCheckpoint(
        { ...init, entries, state: state ?? new Uint8Array() },
        { hash: hashBytes, verify: verifySignature },
      ),
    };
  } catch (error) {
    if (signal.aborted) throw error;
    if (error instanceof NetworkError) return undefined;
    if (!(error instanceof ProtocolError)) throw error;
    return error.facts.found === undefined ? undefined : { contradiction: error.message };
  }
}

/** Nothing if the peers are past the block, and none has kept its state. */
async function askAll(
  init: PinnedRun,
  components: Components,
  signal: AbortSignal,
): Promise<Uint8Array | undefined> {
  checkName(init.checkpoint);
  const { clock } = components;
  const { rounds } = init.run;
  // Only a run that founders let go on comes to it: who mistyped a height is not to wait for ever.
  const isBeyond = init.checkpoint.height > rounds;
  const contradicted = new Map<PeerId, string>();
  let isExpired = false;
  let sinceMs: number | undefined;
  for (;;) {
    const peers = components.network.connected();
    for (const peer of peers) {
      const answer = await ask(peer, init, components, signal);
      if (answer && 'base' in answer) return answer.base;
      if (answer && 'isExpired' in answer) isExpired ||= answer.isExpired;
      else if (answer) contradicted.set(peer, answer.contradiction);
    }
    if (isExpired || contradicted.size > 0 || (isBeyond && peers.length > 0)) sinceMs ??= clock.now();
    if (sinceMs !== undefined && clock.now() - sinceMs > checkpointPatienceMs) {
      if (isExpired && contradicted.size === 0) return undefined;
      if (contradicted.size === 0)
        throw wrong(init.checkpoint, `no peer has it, and the run was created with ${rounds} rounds`);
      const [[peer, reason] = ['', '']] = contradicted;
      throw wrong(init.checkpoint, `${contradicted.size} of the peers contradict it; ${peer}: ${reason}`);
    }
    await sleep(clock, checkpointRetryMs, signal);
  }
}

function checkName(checkpoint: Checkpoint): void {
  try {
    digestOfCid(checkpoint.block);
  } catch (error) {
    if (error instanceof DigestError) throw wrong(checkpoint, error.message);
    throw error;
  }
}
