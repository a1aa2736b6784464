import type { Connection } from '@libp2p/interface';
import { getNetConfig, isLoopback, isPrivate } from '@libp2p/utils';
import { type Multiaddr, multiaddr } from '@multiformats/multiaddr';
import { NetworkError } from '../errors.ts';
import { endpointOf } from './websocket-endpoint.ts';

/** A parsed multiaddr, or `NetworkError` `bad-address`. */
export function parseAddress(text: string): Multiaddr {
  try {
    return multiaddr(text);
  } catch (cause) {
    throw new NetworkError(
      `Invalid address ${JSON.stringify(text.slice(0, 200))}. Use a multiaddr such as /ip4/127.0.0.1/tcp/4001`,
      { code: 'bad-address', address: text.slice(0, 200) },
      { cause },
    );
  }
}

/** Whether a text is a multiaddr. */
export function isAddress(text: string): boolean {
  try {
    multiaddr(text);
    return true;
  } catch {
    return false;
  }
}

/** An address in a peer's message of this kind, or `NetworkError` `bad-message`. */
export function addressIn(value: unknown, kind: string): Multiaddr {
  if (typeof value === 'string' && value.length <= 512 && isAddress(value)) return multiaddr(value);
  throw new NetworkError(`${kind}: expected an address`, { code: 'bad-message' });
}

/** From where an address can be dialled: anywhere, the same local network, or the same machine. */
export type Reach = 'public' | 'local' | 'loopback';

/**
 * Classifies a multiaddr as loopback, local or public by its host; DNS names count as public. Throws `NetworkError`
 * `bad-address`.
 */
export function reachOf(address: string | Multiaddr): Reach {
  const parsed = typeof address === 'string' ? parseAddress(address) : address;
  if (isLoopback(parsed)) return 'loopback';
  return isPrivate(parsed) ? 'local' : 'public';
}

/** Whether an address means the same machine for everybody. */
export const isPublic = (address: Multiaddr): boolean => reachOf(address) === 'public';

/** Whether a connection leaves our network. A reverse proxy connects from a private address, on behalf of anybody. */
export const isFromAfar = ({
  remoteAddr,
  direction,
}: Pick<Connection, 'remoteAddr' | 'direction'>): boolean =>
  isPublic(remoteAddr) || (direction === 'inbound' && endpointOf(remoteAddr)?.isSecure === false);

/** Whether hole punching opened a connection, which says nothing about who can dial either end. */
export const isPunched = ({ remoteAddr }: Pick<Connection, 'remoteAddr'>): boolean =>
  remoteAddr.getComponents().some(({ name }) => name === 'udp');

/** An address without the id of its peer. */
export const bare = (address: Multiaddr): string => address.toString().replace(/\/p2p\/[^/]+$/, '');

/** The IP address or name in an address; `undefined` where there is none. */
export function hostOf(address: Multiaddr): string | undefined {
  try {
    return getNetConfig(address).host;
  } catch {
    return undefined;
  }
}
