/** What a run's only member knew when its directory was copied. It is stored until the wait is over, and so outlasts a crash. */
import { decodeCbor, encodeCbor, type PeerId } from '@murmuration/base';
import type { Store } from '@murmuration/store';
import { excludedPeers } from '../connecting/stored-exclusions.ts';
import { lastStatus } from '../events/saved-status.ts';
import { volunteersIn } from '../pool/pool-ports.ts';

export interface RestorePoint {
  readonly height: number;
  /** Peers that were connected, and volunteers with merged work. */
  readonly followers: readonly PeerId[];
  /** Hosts of 0.7.0 counted their volunteers' work, but did not list them. */
  readonly hadFollowers: boolean;
  /** Anybody may have joined since. A directory that was only moved is its own newest state. */
  readonly isBackup?: true;
}

const setting = 'restore-point';

export const clearRestorePoint = (store: Store): void => store.putSetting(setting, encodeCbor(null));

export function withFollowers(
  point: RestorePoint,
  guests: readonly { readonly peer: PeerId }[],
  store: Store,
): RestorePoint {
  const excluded = excludedPeers(store);
  const added = guests.map(({ peer }) => peer).filter((peer) => !excluded.includes(peer));
  const followers = [...new Set([...point.followers, ...added])];
  return { ...point, followers, hadFollowers: point.hadFollowers || followers.length > 0 };
}

/** Call it before the first status is saved. */
export function openRestorePoint(store: Store): RestorePoint | undefined {
  const bytes = store.getSetting(setting);
  const stored = (bytes && (decodeCbor(bytes) as RestorePoint | null)) ?? undefined;
  if (stored || !store.isRestored) return stored;
  const { status, roster = [], met = [] } = lastStatus(store) ?? {};
  if (status?.phase === 'ended' || roster.some((peer) => peer !== store.identity.peer)) return undefined;
  const excluded = excludedPeers(store);
  const known = [
    ...met.filter(({ isConnected }) => isConnected),
    ...volunteersIn(store).filter(({ merged }) => merged),
  ];
  const followers = known.map(({ peer }) => peer).filter((peer) => !excluded.includes(peer));
  const hadFollowers = known.length > 0 ? followers.length > 0 : Boolean(status?.pool?.mergedDeltas);
  const point = { height: store.lastHeight() ?? 0, followers, hadFollowers };
  store.putSetting(setting, encodeCbor(point));
  return point;
}

/** For a directory that has just been restored from a backup. */
export function noteBackup(store: Store): void {
  const point = openRestorePoint(store);
  if (point) store.putSetting(setting, encodeCbor({ ...point, isBackup: true }));
}
