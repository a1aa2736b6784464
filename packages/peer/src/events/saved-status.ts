import type { PeerId } from '@murmuration/base';
import type { Store } from '@murmuration/store';
import { getJson, putJson } from '../json-settings.ts';
import type { MetPeer } from './met-peers.ts';
import type { PeerStatus } from './peer-status.ts';

const setting = 'status';

/** The status that a running peer saves for other processes. */
export interface SavedStatus {
  readonly timeMs: number;
  readonly status: PeerStatus;
  /** The members of the run by their ids; absent before they are known, and from older releases. */
  readonly roster?: readonly PeerId[] | undefined;
  /** The peers that have connected since the start; absent from older releases. */
  readonly met?: readonly MetPeer[];
}

export function saveStatus(
  store: Pick<Store, 'putSetting'>,
  status: PeerStatus,
  others: Pick<SavedStatus, 'roster' | 'met'>,
): void {
  const saved: SavedStatus = { timeMs: Date.now(), status, ...others };
  putJson(store, setting, saved);
}

/** Returns the peer's last saved status, whether or not it is running. */
export function lastStatus(store: Pick<Store, 'getSetting'>): SavedStatus | undefined {
  return getJson(store, setting);
}
