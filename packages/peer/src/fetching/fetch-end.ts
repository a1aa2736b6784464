/** Whether a run has ended, for a visitor. It reads the newest part of a peer's ledger unverified, so it may only warn. */
import type { PeerId, RunConfig } from '@murmuration/base';
import { genesisHeightOf } from '@murmuration/base';
import type { Network } from '@murmuration/network';
import { readLastRound } from '@murmuration/protocol';
import { endPagesMax, endPeersMax } from '../defaults.ts';

type Ledgers = Pick<Network, 'connected' | 'fetchEpochs' | 'fetchState' | 'fetchEntries'>;

async function hasEndedAt(
  peer: PeerId,
  run: RunConfig,
  network: Ledgers,
  signal: AbortSignal,
): Promise<boolean> {
  const mark = await network.fetchEpochs(peer, Number.MAX_SAFE_INTEGER, { signal });
  const state = mark && (await network.fetchState(peer, mark.height, { signal }));
  const first = (mark && state ? mark.height : genesisHeightOf(run)) + 1;
  const entries: Uint8Array[] = [];
  for (let pages = 0; pages < endPagesMax; pages++) {
    const page = await network.fetchEntries(peer, first + entries.length, { signal });
    if (page.length === 0) return first + entries.length - 1 === readLastRound(run, state, entries);
    entries.push(...page.map(({ bytes }) => bytes));
  }
  return false;
}

/** `false` if no peer answers. */
export async function fetchHasEnded(run: RunConfig, network: Ledgers, signal: AbortSignal): Promise<boolean> {
  const answers = network
    .connected()
    .slice(0, endPeersMax)
    .map((peer) => hasEndedAt(peer, run, network, signal).catch(() => false));
  return (await Promise.all(answers)).includes(true);
}
