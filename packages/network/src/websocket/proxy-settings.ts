/** Reads `HTTPS_PROXY` and `NO_PROXY` as curl does. Lower case takes precedence. */
import { BlockList, isIP } from 'node:net';
import { unescape as percentDecoded } from 'node:querystring';
import { authorityOf, type Endpoint } from '../addresses/websocket-endpoint.ts';

type Environment = Readonly<Record<string, string | undefined>>;

export interface HttpProxy {
  readonly host: string;
  readonly port: number;
  /** Whether the connection to the proxy itself uses TLS. */
  readonly isSecure: boolean;
  /** The value of `Proxy-Authorization`. Only the proxy may see it. */
  readonly authorization?: string;
}

type Target = Pick<Endpoint, 'host' | 'port'>;

const alwaysDirect = ['localhost', '127.0.0.0/8', '::1'];

/** The proxy for a host; `undefined` for a direct connection. */
export function proxyFor(target: Target, environment: Environment): HttpProxy | 'invalid' | undefined {
  const url = (environment.https_proxy || environment.HTTPS_PROXY)?.trim();
  const direct = (environment.no_proxy || environment.NO_PROXY || '').toLowerCase().split(/[,;\s]+/);
  if (!url || [...alwaysDirect, ...direct].some((entry) => matches(entry, target))) return undefined;
  return parseProxy(url) ?? 'invalid';
}

/** A proxy's URL without its credentials. */
export const nameOfProxy = (proxy: HttpProxy): string =>
  `${proxy.isSecure ? 'https' : 'http'}://${authorityOf(proxy)}`;

/** Credentials are cut off first: `URL` would take a part of a password with `/` or `#` for the host. */
function parseProxy(text: string): HttpProxy | undefined {
  const [, scheme = 'http', credentials, rest] = /^(?:(\w+):\/\/)?(?:(.*)@)?([^@]*)$/.exec(text) ?? [];
  const url = rest === undefined ? null : URL.parse(`${scheme}://${rest}`);
  if (!url || !['http:', 'https:'].includes(url.protocol)) return undefined;
  const isSecure = url.protocol === 'https:';
  const login = credentials && percentDecoded(credentials.includes(':') ? credentials : `${credentials}:`);
  return {
    host: url.hostname.replace(/^\[|\]$/g, ''),
    port: Number(url.port || (isSecure ? 443 : 80)),
    isSecure,
    ...(login && { authorization: `Basic ${Buffer.from(login).toString('base64')}` }),
  };
}

/** An entry is `*`, a domain with its subdomains, an IP address or a CIDR range; a host may have a port. */
function matches(entry: string, { host, port }: Target): boolean {
  if (entry === '*') return true;
  const [, written = entry, onlyPort] = /^(\[.*\]|[^:]*):(\d+)$/.exec(entry) ?? [];
  if (onlyPort !== undefined && Number(onlyPort) !== port) return false;
  const name = written.replace(/^\*?\.|[[\]]|\.$/g, '');
  if (isIP(host) !== 0) return isInRange(host, name);
  return name !== '' && `.${host.toLowerCase().replace(/\.$/, '')}`.endsWith(`.${name}`);
}

function isInRange(host: string, range: string): boolean {
  const [family, bitsMax] = isIP(host) === 6 ? (['ipv6', 128] as const) : (['ipv4', 32] as const);
  const [, network = '', bits = bitsMax] = /^([^/]+)(?:\/(\d+))?$/.exec(range) ?? [];
  if (isIP(network) !== isIP(host) || Number(bits) > bitsMax) return false;
  const list = new BlockList();
  list.addSubnet(network, Number(bits), family);
  return list.check(host, family);
}
