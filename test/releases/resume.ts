import { createPeer, type PeerEvent, type PeerInit } from '@murmuration/peer';
import { statusOf } from '@murmuration/run';
import { loopback } from '../../packages/peer/test/tiny-run.ts';

interface Resuming extends Pick<PeerInit, 'privacySpent' | 'confirmData' | 'fork'> {
  readonly store?: string;
  readonly data?: string;
  readonly config?: Partial<PeerInit['config']>;
  /** By default, until new work of the peer is certified. */
  readonly until?: PeerEvent['kind'];
}

/** Runs the `peer` of an unpacked archive and stops it. Returns its events, or throws what ended it. */
export async function resume(
  at: (name: string) => string,
  { store = 'peer', data = 'data', until, ...init }: Resuming = {},
): Promise<readonly PeerEvent[]> {
  const directory = at(store);
  const { round } = await statusOf(directory);
  const events: PeerEvent[] = [];
  const reached = Promise.withResolvers<void>();
  function onEvent(event: PeerEvent): void {
    events.push(event);
    if (
      until
        ? event.kind === until && !event.isReading
        : event.kind === 'certified' && event.own && event.round > round + 2
    )
      reached.resolve();
  }
  const peer = await createPeer(
    { ...init, config: { directory, data: [at(data)], ...loopback, ...init.config } },
    { onEvent },
  );
  await Promise.race([reached.promise, peer.finished]).finally(() => peer.stop());
  return events;
}
