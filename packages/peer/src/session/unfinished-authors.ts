/** Whose data a converged run has not finished learning. The ledger state forgets an absent peer's `improving` (R141). */
import type { PeerId } from '@murmuration/base';
import type { Contribution } from '@murmuration/protocol';
import type { Store } from '@murmuration/store';
import { excludedPeers } from '../connecting/stored-exclusions.ts';
import { getJson, putJson } from '../json-settings.ts';
import { withdrawnPeers } from '../memorizing/stored-withdrawals.ts';
import { namedPeers } from '../nicknames/stored-nicknames.ts';
import type { EngineAttachment, EngineScope } from '../running/engine-attachment.ts';

const setting = 'improving-authors';

export const improvingAuthors = (store: Pick<Store, 'getSetting'>): readonly PeerId[] =>
  getJson<readonly PeerId[]>(store, setting) ?? [];

export function noteImproving(
  store: Pick<Store, 'getSetting' | 'putSetting'>,
  contributions: readonly Pick<Contribution, 'author' | 'sequence' | 'testimony'>[],
  inLedger: (peer: PeerId) => boolean,
): void {
  const before = improvingAuthors(store);
  const authors = new Set(before.filter(inLedger));
  for (const { author, testimony } of contributions.toSorted((a, b) => a.sequence - b.sequence))
    if (testimony?.improving) authors.add(author);
    else authors.delete(author);
  if ([...authors].join() !== before.join()) putJson(store, setting, [...authors]);
}

export function attachUnfinished({ run, self, store, view }: EngineScope): EngineAttachment | undefined {
  if (!run.trusted?.earlyStopping || run.sites) return undefined;
  const inLedger = (peer: PeerId): boolean =>
    view().members.includes(peer) || (view().guests ?? []).some((guest) => guest.peer === peer);
  return {
    onReport(report) {
      if (report.kind === 'certified') noteImproving(store, report.contributions, inLedger);
    },
    status() {
      if (!view().converged || view().head.height > view().final.height) return {};
      // Nobody expects these back: a peer that stops at recitation withdraws, too.
      const gone = new Set([self, ...excludedPeers(store), ...withdrawnPeers(store)]);
      const peers = improvingAuthors(store).filter((peer) => !gone.has(peer));
      return peers.length > 0 ? { unfinished: namedPeers(store, peers) } : {};
    },
  };
}
