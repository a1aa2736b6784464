import type { Multiaddr } from '@multiformats/multiaddr';

/** What a WebSocket multiaddr, such as `/dns/hub.example.org/tcp/443/tls/ws/http-path/murmur`, names. */
export interface Endpoint {
  readonly host: string;
  readonly port: number;
  readonly isSecure: boolean;
  /** Begins with `/`. */
  readonly path: string;
}

const shape = /^(ip[46]|dns[46]?) tcp (ws|wss|tls ws)( http-path)?( p2p)?$/;
/** The host becomes part of a request to the proxy, and addresses come from other peers. */
const hostShape = /^([\w.-]{1,253}|[\da-f:.]+)$/i;

/** `undefined` for any other kind of address. */
export function endpointOf(address: Multiaddr): Endpoint | undefined {
  const components = address.getComponents();
  const [host = '', port] = components.map(({ value }) => value);
  const kind = shape.exec(components.map(({ name }) => name).join(' '))?.[2];
  if (kind === undefined || !hostShape.test(host)) return undefined;
  const path = components.find(({ name }) => name === 'http-path')?.value ?? '';
  return { host, port: Number(port), isSecure: kind !== 'ws', path: `/${path.replace(/^\//, '')}` };
}

/** Whether an address is that of a WebSocket, with or without TLS. */
export const isWebSocket = (address: Multiaddr): boolean => endpointOf(address) !== undefined;

/** `host:port`, with an IPv6 address in brackets. */
export const authorityOf = ({ host, port }: Pick<Endpoint, 'host' | 'port'>): string =>
  `${host.includes(':') ? `[${host}]` : host}:${port}`;
