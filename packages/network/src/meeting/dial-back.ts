/**
 * Dials a peer back where it says that it can be reached. Only at the address from which it is connected, so that
 * nobody can send our dials to others, and only a few at a time.
 */
import { type Multiaddr, multiaddr } from '@multiformats/multiaddr';
import { bare, hostOf } from '../addresses/address.ts';
import type { Tried } from '../addresses/reachability.ts';
import { dial } from '../connections/dial.ts';
import { dialBackMs, dialBacksAtOnce } from '../defaults.ts';
import type { Node } from '../node/node.ts';

/** Addresses of another host are left out, and so is everything while too many others ask. */
type DialBack = (peer: string, observed: Multiaddr, addresses: readonly Multiaddr[]) => Promise<Tried[]>;

export function createDialBack(node: Node, signal: AbortSignal): DialBack {
  let running = 0;
  return async (peer, observed, addresses) => {
    const own = addresses.filter((address) => hostOf(address) === hostOf(observed));
    if (own.length === 0 || running >= dialBacksAtOnce) return [];
    running++;
    try {
      const tried: Tried[] = [];
      for (const address of own) {
        const to = multiaddr(`${bare(address)}/p2p/${peer}`);
        const dialled = await dial(node, { to, kind: 'back', timeoutMs: dialBackMs, signal });
        if (dialled) tried.push({ address, outcome: dialled.outcome });
        await dialled?.connection?.close().catch(() => undefined);
      }
      return tried;
    } finally {
      running--;
    }
  };
}
