/** Where a data directory keeps the nickname statements that its peer has verified. */
import { encodeCbor, type PeerId } from '@murmuration/base';
import { parseNickname } from '@murmuration/protocol';
import type { Store } from '@murmuration/store';
import type { NamedPeer } from '../events/peer-status.ts';
import { getList } from '../json-settings.ts';

const setting = 'nicknames';

export const loadNicknames = (store: Pick<Store, 'getSetting'>): readonly Uint8Array[] =>
  getList(store, setting);

export const saveNicknames = (store: Pick<Store, 'putSetting'>, statements: readonly Uint8Array[]): void =>
  store.putSetting(setting, encodeCbor(statements));

/** The nicknames that a data directory knows, whose peer may be running. They are not unique, and prove nothing. */
export const knownNicknames = (store: Pick<Store, 'getSetting'>): ReadonlyMap<PeerId, string> =>
  new Map(
    loadNicknames(store)
      .map(parseNickname)
      .filter(({ nickname }) => nickname !== '')
      .map(({ peer, nickname }) => [peer, nickname]),
  );

export function namedPeers(store: Pick<Store, 'getSetting'>, peers: readonly PeerId[]): readonly NamedPeer[] {
  const nicknames = knownNicknames(store);
  return peers.map((peer) => {
    const nickname = nicknames.get(peer);
    return { peer, ...(nickname && { nickname }) };
  });
}
