import { BlockList, isIP, isIPv6 } from 'node:net';
import { networkInterfaces } from 'node:os';
import type { Multiaddr } from '@multiformats/multiaddr';
import { nearAddressesMax } from '../defaults.ts';
import { bare, hostOf, isPublic } from './address.ts';

/**
 * Private addresses that belong to peers of our own network. On the internet others are not dialled: 192.168.1.5 is
 * somebody else's machine there, and a provider takes many such dials for a port scan.
 */
export class NearAddresses {
  readonly #near = new Set<string>();
  readonly #isOnInternet: () => boolean;

  constructor(isOnInternet: () => boolean) {
    this.#isOnInternet = isOnInternet;
  }

  /** Takes an address that our owner gave, mDNS found, or a peer of our own network named. */
  add(address: Multiaddr): void {
    if (isPublic(address)) return;
    this.#near.delete(bare(address));
    this.#near.add(bare(address));
    const [oldest] = this.#near;
    if (this.#near.size > nearAddressesMax && oldest !== undefined) this.#near.delete(oldest);
  }

  isForeign(address: Multiaddr): boolean {
    return !isPublic(address) && this.#isOnInternet() && !this.#near.has(bare(address));
  }
}

/** Whether the address is in the subnet of one of this machine's non-loopback interfaces. */
export function isInOurNetwork(address: Multiaddr): boolean {
  const host = hostOf(address) ?? '';
  const networks = new BlockList();
  for (const { cidr, internal, family } of Object.values(networkInterfaces()).flatMap((all) => all ?? [])) {
    const [network = '', prefix] = cidr?.split('/') ?? [];
    if (!internal && prefix !== undefined)
      networks.addSubnet(network, Number(prefix), family === 'IPv6' ? 'ipv6' : 'ipv4');
  }
  return isIP(host) !== 0 && networks.check(host, isIPv6(host) ? 'ipv6' : 'ipv4');
}
