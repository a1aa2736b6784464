/** Dials a peer, and tells what came of it. */
import type { Connection, DialOptions, PeerId as Libp2pPeerId } from '@libp2p/interface';
import type { Multiaddr } from '@multiformats/multiaddr';
import { type DialOutcome, outcomeOf } from '../addresses/dial-outcome.ts';
import { dialPriority } from '../defaults.ts';
import { limited } from '../limited.ts';
import { createLog } from '../log.ts';
import type { Node } from '../node/node.ts';
import { type Blocked, blockedBy } from '../websocket/obstacle.ts';

const log = createLog('network:dial');

export interface DialInit {
  readonly to: Multiaddr | Libp2pPeerId;
  /** Says who goes first, and whether a peer that is connected already is dialled all the same. */
  readonly kind: keyof typeof dialPriority;
  readonly timeoutMs: number;
  readonly signal: AbortSignal;
}

export interface Dialled {
  readonly outcome: DialOutcome;
  readonly connection?: Connection;
  readonly blocked?: Blocked;
  /** Who answered; this node itself, if the address was its own. */
  readonly peer?: string;
}

/** libp2p's queue heeds a priority, which its types do not have. */
const optionsOf = (kind: DialInit['kind']): DialOptions =>
  Object.assign({ force: kind === 'back' }, { priority: dialPriority[kind] });

/** Never rejects; `undefined` when the signal was aborted first, which says nothing about the other one. */
export async function dial(
  node: Node,
  { to, kind, timeoutMs, signal }: DialInit,
): Promise<Dialled | undefined> {
  let hasAnswered = false;
  const onProgress: DialOptions['onProgress'] = ({ type }) => {
    hasAnswered ||= type.startsWith('upgrader:');
  };
  const dialled = await limited(timeoutMs, signal, (either) =>
    node.dial(to, { ...optionsOf(kind), signal: either, onProgress }),
  ).then(
    (connection): Dialled => ({
      outcome: 'connected',
      connection,
      peer: connection.remotePeer.toString(),
    }),
    (error: unknown): Dialled => {
      if (error instanceof Error && /dial self/i.test(error.message))
        return { outcome: 'failed', peer: node.peerId.toString() };
      const blocked = blockedBy(error);
      if (blocked) return { outcome: 'failed', blocked };
      const outcome = outcomeOf(error);
      return { outcome: outcome === 'silent' && hasAnswered ? 'no-handshake' : outcome };
    },
  );
  if (signal.aborted && !dialled.connection) return undefined;
  log(() => `${kind} ${to}: ${dialled.blocked?.obstacle ?? dialled.outcome}`);
  return dialled;
}
