import type { Cid, RunConfig } from '@murmuration/base';
import type { Network } from '@murmuration/network';
import type { Store } from '@murmuration/store';
import { Admission } from '../connecting/admission.ts';
import { ClassOrderCheck } from '../connecting/class-order.ts';
import type { PeerEvent } from '../events/peer-event.ts';
import { hasContributed } from '../ledger/has-contributed.ts';
import { NicknameNotices } from '../nicknames/nickname-notices.ts';
import { OwnKeeper } from '../parts/own-keeper.ts';
import { type PeerConfig, trainsWith } from '../peer-config.ts';
import { hasHadPrivacy } from '../privacy/protected-data.ts';
import { ReleaseNotices } from '../releases/release-notices.ts';
import type { Session } from '../session/session.ts';

/** The parts of a peer that exchange notices, outside the ledger. */
export interface PeerNotices {
  readonly admission: Admission;
  readonly released: ReleaseNotices;
  readonly nicknames: NicknameNotices;
  readonly classOrder: ClassOrderCheck;
  readonly keeper: OwnKeeper;
}

interface PeerNoticesComponents {
  readonly store: Store;
  network(): Network | undefined;
  run(): RunConfig | undefined;
  view(): Session['view'] | undefined;
  onEvent(event: PeerEvent): void;
  onFailure(error: unknown): void;
}

export function createPeerNotices(
  { runId, config }: { readonly runId: Cid; readonly config: PeerConfig },
  { store, network, run, view, onEvent, onFailure }: PeerNoticesComponents,
): PeerNotices {
  const admission = new Admission({ allow: config.allow, store, onEvent });
  const released = new ReleaseNotices({ store, network, onEvent });
  const keeper = new OwnKeeper(config, { store, network, onEvent, onFailure });
  const heightAtStart = store.lastHeight() ?? 0;
  const classOrder = new ClassOrderCheck(
    {
      self: store.identity.peer,
      sends: trainsWith(config) && !config.privacy && !config.sites && !hasHadPrivacy(store),
    },
    {
      network,
      // An observer's labels train nothing.
      founders: () => (trainsWith(config) ? (run()?.founders ?? []) : []),
      hasContributed: () => hasContributed(store, store.identity.peer, heightAtStart),
      onEvent,
      onFailure,
    },
  );
  const nicknames = new NicknameNotices(
    { runId, nickname: config.nickname ?? null },
    {
      store,
      network,
      participants: () => [...(view()?.members ?? []), ...(view()?.guests ?? []).map(({ peer }) => peer)],
      isExcluded: (peer) => !admission.hears(peer),
      onEvent,
    },
  );
  return { admission, released, nicknames, classOrder, keeper };
}
