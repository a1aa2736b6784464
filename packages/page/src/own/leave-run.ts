import { second } from '@murmuration/base';
import type { Peer } from '@murmuration/peer';

/** The others hear the end of the block that retires this peer, and the page its last news. */
const stayMs = 5 * second;

/**
 * A running peer says goodbye, and stops once the others count on it no more. Nobody counts on a guest, and nobody is left
 * to retire a last member without an heir: they stop at once.
 */
export function leaveRun(peer: Pick<Peer, 'id' | 'status' | 'on' | 'leave' | 'stop'>): void {
  const { phase, role, members, connected, trusted } = peer.status();
  const stopSoon = (): void => void setTimeout(() => void peer.stop(), stayMs);
  if (phase === 'ended' || role !== 'member' || (members === 1 && !(trusted?.hasHeirs && connected > 0))) {
    stopSoon();
    return;
  }
  const stopListening = peer.on((event) => {
    if (event.kind !== 'retired' || event.peer !== peer.id) return;
    stopListening();
    stopSoon();
  });
  peer.leave();
}
