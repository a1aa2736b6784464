/** The addresses that a host passes on. A volunteer can name only the machine that it connects from. */
import type { Connection, IdentifyResult } from '@libp2p/interface';
import { peerIdFromString } from '@libp2p/peer-id';
import type { PeerId } from '@murmuration/base';
import { bare, hostOf, isFromAfar, isPublic } from '../addresses/address.ts';
import { identifyAgainMs, neighborAddressesMax, neighborAddressLengthMax } from '../defaults.ts';
import type { Node } from '../node/node.ts';

export class VolunteerAddresses {
  readonly #node: Node;
  readonly #known = new WeakMap<Connection, { readonly addresses: readonly string[]; atMs: number }>();
  /** Private addresses must not reach the internet. */
  #hasMetAfar = false;

  constructor(node: Node) {
    this.#node = node;
    node.addEventListener('peer:identify', ({ detail }) => this.#note(detail));
    node.addEventListener('connection:open', ({ detail }) => {
      this.#hasMetAfar ||= isFromAfar(detail);
    });
  }

  of(peer: PeerId): readonly string[] {
    const connection = this.#node.getConnections(peerIdFromString(peer)).at(-1);
    const known = connection && this.#known.get(connection);
    if (!connection || !known) return [];
    // A volunteer learns of a forwarded or blocked port only after it has connected.
    if (Date.now() - known.atMs > Math.max(identifyAgainMs, known.atMs - connection.timeline.open)) {
      known.atMs = Date.now();
      void this.#node.services.identify.identify(connection).catch(() => undefined);
    }
    return this.#hasMetAfar && !isPublic(connection.remoteAddr) ? [] : known.addresses;
  }

  #note({ connection, listenAddrs }: IdentifyResult): void {
    const addresses = listenAddrs
      .filter((address) => hostOf(address) === hostOf(connection.remoteAddr))
      .map(bare)
      .filter(({ length }) => length <= neighborAddressLengthMax)
      .slice(0, neighborAddressesMax);
    this.#known.set(connection, { addresses, atMs: Date.now() });
  }
}
