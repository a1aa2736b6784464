import { getNetConfig } from '@libp2p/utils';
import type { Multiaddr } from '@multiformats/multiaddr';
import { hostOf } from '../addresses/address.ts';
import type { DialOutcome } from '../addresses/dial-outcome.ts';
import { isInOurNetwork } from '../addresses/near-addresses.ts';
import { isWebSocket } from '../addresses/websocket-endpoint.ts';
import type { Blocked } from './obstacle.ts';
import { nameOfProxy, proxyFor } from './proxy-settings.ts';

/** The part that a proxy or a certificate had in a dial. */
export interface Route extends Partial<Blocked> {
  /** The proxy that was used, or that could not be used, without its credentials. */
  readonly proxy?: string;
}

/** What a firewall makes of a direct connection. */
const firewalled: readonly DialOutcome[] = ['silent', 'no-route', 'unknown-name', 'refused'];

export function routeOf(address: Multiaddr, outcome: DialOutcome): Route {
  const host = hostOf(address);
  if (host === undefined) return {};
  const proxy = proxyFor({ host, port: getNetConfig(address).port ?? 0 }, process.env);
  if (proxy === undefined || proxy === 'invalid') return {};
  if (isWebSocket(address)) return { proxy: nameOfProxy(proxy) };
  return firewalled.includes(outcome) && !isInOurNetwork(address)
    ? { proxy: nameOfProxy(proxy), obstacle: 'needs-websocket' }
    : {};
}
