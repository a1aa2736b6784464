/** A process of `real.ts`: runs the peers that its parent sends, and reports on them. */
import { enableCompileCache } from 'node:module';
import type { PeerId } from '@murmuration/base';
import { createPeer, type Peer, type PeerInit } from '@murmuration/peer';

export interface PeerReport {
  readonly peer: PeerId;
  readonly directory: string;
  readonly addresses: readonly string[];
  readonly facts: Facts;
}

interface Facts {
  round: number;
  isOpen?: boolean;
  /** A volunteer must have finished: the event `ended` can precede its engine's work on the last round. */
  hasEnded?: boolean;
  /** The last round whose state it downloaded instead of computing it. */
  installed?: number;
  hasDiverged?: boolean;
  host?: PeerId | undefined;
  /** Whom it has counted as a peer of the run. */
  readonly met: PeerId[];
  /** Bytes of blobs that it has sent to volunteers. */
  servedBytes: number;
}

export type Order =
  | { readonly kind: 'start'; readonly inits: readonly PeerInit[]; readonly hosts: readonly PeerId[] }
  | { readonly kind: 'resume' | 'stop' };

const running = new Map<Peer, PeerReport>();

async function start(init: PeerInit, hosts: readonly PeerId[]): Promise<void> {
  const facts: Facts = { round: 0, met: [], servedBytes: 0 };
  const opened = Promise.withResolvers<void>();
  const peer = await createPeer(init, {
    onEvent(event) {
      if (event.kind === 'certified') facts.round = event.round;
      if (event.kind === 'ended' && init.serves) facts.hasEnded = true;
      if (event.kind === 'installed') facts.installed = event.round;
      if (event.kind === 'diverged') facts.hasDiverged = true;
      if (event.kind === 'connected') facts.met.push(event.peer);
      if (event.kind !== 'volunteer') return;
      facts.host = event.state === 'placed' ? event.host : undefined;
      facts.isOpen = true;
      opened.resolve();
    },
    onSend({ protocol, to, request, bytes }) {
      if (protocol.includes('/blob/') && request && to && !hosts.includes(to))
        facts.servedBytes += bytes.length - 1;
    },
  });
  peer.pause();
  running.set(peer, {
    peer: peer.id,
    directory: init.config.directory as string,
    addresses: peer.addresses(),
    facts,
  });
  // A failure is an unhandled rejection, which ends the process.
  void peer.finished.then(() => {
    facts.hasEnded = true;
    opened.resolve();
  });
  await opened.promise;
}

// Engines inherit it.
enableCompileCache();
// Each engine has an exit listener.
process.setMaxListeners(0);
process.on('disconnect', () => process.exit());
process.on('message', async (order: Order) => {
  if (order.kind === 'start') for (const init of order.inits) await start(init, order.hosts);
  if (order.kind === 'resume') for (const peer of running.keys()) peer.resume();
  if (order.kind !== 'stop') return;
  for (const peer of running.keys()) await peer.stop();
  process.exit();
});
setInterval(() => process.send?.([...running.values()]), 200);
