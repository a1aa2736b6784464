import { blobProtocol, type PoolNetwork } from '@murmuration/network/internal';
import { lingerMs, newcomerLingerMs, servingBytesMin, servingLingerMs } from '../defaults.ts';
import type { Session } from '../session/session.ts';
import type { Sessions } from '../session/sessions.ts';
import { sleep } from '../sleep.ts';
import type { Study } from '../sums/study.ts';

interface LingeringPeer {
  readonly sessions: Pick<Sessions, 'current' | 'isReloading'>;
  readonly signal: AbortSignal;
  network(): Pick<PoolNetwork, 'traffic' | 'connected' | 'volunteers'> | undefined;
  view(): Session['view'] | undefined;
  study?(): Pick<Study, 'status' | 'exchange'> | undefined;
  /** Not called if the run resumes. */
  finish(): void;
}

/** Stays for the last secure sum, for volunteers, for those who are behind or still downloading, and in a converged run for a newcomer that is still on its way to its first round. */
export async function linger(round: number, peer: LingeringPeer, waitedMs: number = lingerMs): Promise<void> {
  const { sessions, signal } = peer;
  const servedBytes = (): number => peer.network()?.traffic().byProtocol[blobProtocol]?.sent ?? 0;
  const servedBefore = servedBytes();
  await sleep(lingerMs, signal).catch(() => undefined);
  const isServing = !signal.aborted && servedBytes() - servedBefore >= servingBytesMin;
  if (isServing && waitedMs < servingLingerMs) return linger(round, peer, waitedMs + lingerMs);
  const hasVolunteers = !signal.aborted && peer.network()?.volunteers().length;
  if (hasVolunteers && waitedMs < newcomerLingerMs) return linger(round, peer, waitedMs + lingerMs);
  const mayResume = sessions.isReloading && peer.view()?.phase !== 'ended';
  if (mayResume && !signal.aborted) return linger(round, peer, waitedMs);
  const study = signal.aborted ? undefined : peer.study?.();
  if (study && !study.status.complete) return linger(round, peer, waitedMs);
  if (study?.exchange.isAhead && waitedMs < newcomerLingerMs) return linger(round, peer, waitedMs + lingerMs);
  const session = signal.aborted ? undefined : sessions.current;
  if (!session || session.view.phase === 'ended') return peer.finish();
  const { head, members, guests = [] } = session.view;
  if (!session.hasConverged || head.height !== round) return;
  const known = [...members, ...guests.map((guest) => guest.peer)];
  const hasNewcomer = peer
    .network()
    ?.connected()
    .some((other) => !known.includes(other));
  if (hasNewcomer && waitedMs < newcomerLingerMs) return linger(round, peer, waitedMs + lingerMs);
  peer.finish();
}
