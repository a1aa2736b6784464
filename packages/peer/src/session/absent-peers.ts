import { hasGivenWeights, type PeerId, type RunConfig } from '@murmuration/base';
import type { RosterView } from '@murmuration/protocol';
import type { Store } from '@murmuration/store';
import type { Absence } from '@murmuration/training';
import { excludedPeers } from '../connecting/stored-exclusions.ts';
import { withdrawnPeers } from '../memorizing/stored-withdrawals.ts';
import { allowsTag } from '../memorizing/tag-consent.ts';
import { formerVolunteersOf } from '../pool/pool-ports.ts';
import type { EngineAttachment, EngineScope } from '../running/engine-attachment.ts';
import { improvingAuthors } from './unfinished-authors.ts';

interface Surroundings {
  readonly connected: readonly PeerId[];
  /** Whether this peer trains without a quorum, so that nobody can miss a round. */
  readonly isOffline?: boolean;
  readonly store: Pick<Store, 'identity' | 'getSetting'>;
  /** Of this peer's pool. The ledger counts none of their tokens. */
  readonly formerVolunteers: ReturnType<typeof formerVolunteersOf>;
}

/**
 * A peer is gone once a delta on its last round would have expired. A trusted run waits for connected peers, so there one
 * missed round suffices. A model from scratch writes only its peers' text, but that includes an excluded or withdrawn peer's.
 */
export function absenceOf(
  run: RunConfig,
  { roster, head, tokens }: Pick<RosterView, 'roster' | 'head' | 'tokens'>,
  { connected, store, formerVolunteers, isOffline }: Surroundings,
): Absence {
  const { lateHeights, trusted, follows } = run;
  const { members = [], guests = [], convicted = [] } = roster ?? {};
  const barred = new Set([
    ...excludedPeers(store),
    ...withdrawnPeers(store),
    ...convicted,
    ...(follows?.excluded ?? []),
  ]);
  const inLedger = [...members.map((each) => ({ ...each, seen: each.contributed })), ...guests].map(
    ({ peer, tokens, seen }) => ({
      peer,
      tokens,
      round: seen,
      isGone:
        seen < head.height - lateHeights ||
        (trusted !== undefined && (isOffline || seen < head.height) && !connected.includes(peer)),
    }),
  );
  const volunteers = formerVolunteers.map((each) => ({ ...each, isGone: true }));
  const peers = [...inLedger, ...volunteers].filter(
    (each) => each.tokens > 0 && each.peer !== store.identity.peer && !barred.has(each.peer),
  );
  const improving = improvingAuthors(store);
  const awaitsReturn = peers.some(
    ({ peer, isGone }) =>
      trusted && (isGone || isOffline) && (!trusted.earlyStopping || improving.includes(peer)),
  );
  return {
    peers,
    ...(awaitsReturn && { awaitsReturn }),
    ...(isOffline && { isOffline }),
    tokens: volunteers.reduce((sum, each) => sum + each.tokens, tokens),
    allowsTag: allowsTag(store),
    allowsUntagged: !hasGivenWeights(run) && barred.size === 0,
  };
}

/** Each order to train names the absent peers, for generative replay. */
export function attachAbsence({
  run,
  engine,
  store,
  network,
  view,
  loop,
  is,
}: EngineScope): EngineAttachment | undefined {
  if (run.probe) return undefined;
  const absence = (): Absence =>
    absenceOf(run, view(), {
      connected: network.connected(),
      isOffline: is('offline'),
      store,
      formerVolunteers: formerVolunteersOf(loop()),
    });
  const train: typeof engine.train = (plan) => engine.train({ ...plan, absence: absence() });
  return { ports: { trainer: { train, pause: engine.pause, encode: engine.encode } } };
}
