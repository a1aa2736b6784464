import type { Connection, Libp2pEvents, TypedEventTarget } from '@libp2p/interface';

export type NodeEvents = Pick<TypedEventTarget<Libp2pEvents>, 'addEventListener' | 'removeEventListener'>;

/**
 * Whether the other side identifies itself before a new connection closes. It learns our id from the last message of the
 * handshake, so a dial succeeds even if it refuses us.
 */
export function isAccepted(connection: Connection, events: NodeEvents): Promise<boolean> {
  return new Promise((resolve) => {
    const done = (accepted: boolean): void => {
      events.removeEventListener('peer:identify', onIdentify);
      resolve(accepted);
    };
    const onIdentify = ({ detail }: Libp2pEvents['peer:identify']): void => {
      if (detail.peerId.equals(connection.remotePeer)) done(true);
    };
    events.addEventListener('peer:identify', onIdentify);
    connection.addEventListener('close', () => done(false), { once: true });
    if (connection.status !== 'open') done(false);
  });
}
