/** R327: A recent ledger state from one peer, verified from genesis by the ends of epochs. */

import type { PeerId } from '@murmuration/base';
import { type Network, NetworkError } from '@murmuration/network';
import {
  EpochChain,
  firstEntryAt,
  type KnownEpoch,
  type LedgerEntry,
  ProtocolError,
} from '@murmuration/protocol';
import type { NamedRun } from '@murmuration/session';
import { hashBytes, verifySignature } from '@murmuration/store';
import { sleep, systemClock } from '../clock.ts';

export type LedgerNetwork = Pick<Network, 'connected' | 'fetchEntries' | 'fetchState' | 'fetchEpochs'>;

interface Asking {
  readonly network: LedgerNetwork;
  readonly signal: AbortSignal;
}

export interface ProvenBase {
  readonly base: Uint8Array;
  readonly steps: number;
}

/** Nothing if the peer fails, or sends what is invalid. */
export const unlessFailing = <Answer>(
  asked: Promise<Answer>,
  signal: AbortSignal,
): Promise<Answer | undefined> =>
  asked.catch((error: unknown) => {
    if (signal.aborted || !(error instanceof NetworkError || error instanceof ProtocolError)) throw error;
    return undefined;
  });

/** The height that a peer claims it can prove, or 0. */
export const offeredHeight = async (peer: PeerId, { network, signal }: Asking): Promise<number> =>
  (await unlessFailing(network.fetchEpochs(peer, Number.MAX_SAFE_INTEGER, { signal }), signal))?.height ?? 0;

/** Whether a connected peer has the entries from a height on. A single one may be left over from pruning. */
export async function isServed(height: number, { network, signal }: Asking): Promise<boolean> {
  const answers = network
    .connected()
    .map((peer) => unlessFailing(network.fetchEntries(peer, height, { countMax: 2, signal }), signal));
  return (await Promise.all(answers)).some((entries) => entries?.length === 2);
}

interface FetchEpochsInit extends NamedRun {
  readonly peer: PeerId;
  readonly known?: KnownEpoch | undefined;
  /** Gets valid steps, and the place of the first. */
  onSteps?(steps: readonly Uint8Array[], from: number): void;
}

async function download(
  { run, runId, peer, known, onSteps }: FetchEpochsInit,
  { network, signal }: Asking,
): Promise<ProvenBase | undefined> {
  const chain = new EpochChain({ run, runId }, { hash: hashBytes, verify: verifySignature }, known);
  let steps = 0;
  let page = await network.fetchEpochs(peer, steps, { signal });
  while (page?.steps.length) {
    for (const step of page.steps) {
      chain.pass(step);
      await sleep(systemClock, 0, signal);
    }
    onSteps?.(page.steps, steps);
    steps += page.steps.length;
    page = await network.fetchEpochs(peer, steps, { signal });
  }
  const state = page && (await network.fetchState(peer, page.height, { signal }));
  if (!page || !state) return undefined;
  const entries: LedgerEntry[] = [];
  for (let next = firstEntryAt(run, page.height); next <= page.height;) {
    const more = await network.fetchEntries(peer, next, { countMax: page.height - next + 1, signal });
    if (more.length === 0) return undefined;
    entries.push(...more);
    next += more.length;
  }
  return { base: chain.open(entries, state), steps };
}

/** Nothing if the peer has no valid proof. */
export const fetchProvenBase = (init: FetchEpochsInit, asking: Asking): Promise<ProvenBase | undefined> =>
  unlessFailing(download(init, asking), asking.signal);
