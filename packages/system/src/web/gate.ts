/** Who may ask: checked before anything else of a request is read. */
import { createHash, timingSafeEqual } from 'node:crypto';
import type { IncomingMessage } from 'node:http';
import { preflightSeconds } from './defaults.ts';
import { isLoopback } from './loopback.ts';
import { Refusal } from './refusal.ts';
import type { Route } from './routes.ts';

/** What helps whoever is refused. */
export interface Remedies {
  /** A web page of others. */
  origin?(origin: string): string;
  /** Who has no key, or another one. */
  readonly key?: string;
}

export interface GateInit {
  /** What the server is: `endpoint`. */
  readonly name: string;
  /** Whether only this machine reaches it. */
  readonly isLocal: boolean;
  readonly key: string | undefined;
  /** Web pages of others that may use it; `*` is all of them. */
  readonly origins: readonly string[];
  readonly remedies: Remedies;
}

export interface Gate {
  /** Headers that tell a browser whether its page may read the answer. */
  headersFor(request: IncomingMessage): Readonly<Record<string, string>>;
  /** Throws `Refusal` for a request that is not allowed. One of a browser that only asks (`OPTIONS`) has no key. */
  check(request: IncomingMessage, route?: Pick<Route, 'isOpen'>): void;
}

const digestOf = (text: string): Buffer => createHash('sha256').update(text).digest();

/**
 * A page of a stranger can make its own name point to this machine, and its visitor's browser then takes the server
 * for a part of the page (DNS rebinding). The name is in `Host`.
 */
function checkHost({ headers: { host = 'localhost' } }: IncomingMessage): void {
  const url = `http://${host}`;
  if (URL.canParse(url) && isLoopback(new URL(url).hostname)) return;
  throw new Refusal(
    `Host ${JSON.stringify(host)} is not allowed. ` +
      'Use localhost or 127.0.0.1, or configure your reverse proxy to send one of them as the Host header.',
    { status: 403, code: 'host_not_allowed' },
  );
}

/** Whether a browser asks for a page of this server. */
const isOwn = (origin: string, host: string | undefined): boolean =>
  URL.canParse(origin) && new URL(origin).host === host;

export function createGate({ name, isLocal, key, origins, remedies }: GateInit): Gate {
  const expected = key === undefined ? undefined : digestOf(key);
  const allows = (origin: string): boolean => origins.includes('*') || origins.includes(origin);

  /** Browsers send an origin with all that pages ask of others, and do as much without reading the answer. */
  function checkOrigin({ headers: { origin, host } }: IncomingMessage): void {
    if (origin === undefined || allows(origin) || isOwn(origin, host)) return;
    const remedy = remedies.origin ? ` ${remedies.origin(origin)}` : '';
    throw new Refusal(
      `This ${name} does not accept requests from the origin ${JSON.stringify(origin)}.${remedy}`,
      { status: 403, code: 'origin_not_allowed' },
    );
  }

  function checkKey({ headers: { authorization = '' } }: IncomingMessage): void {
    if (!expected) return;
    const [, given = ''] = /^Bearer +(.*)$/i.exec(authorization) ?? [];
    if (timingSafeEqual(digestOf(given), expected)) return;
    const problem = given === '' ? 'Missing' : 'Incorrect';
    throw new Refusal(
      `${problem} key for this ${name}: ${remedies.key ?? 'send it as "Authorization: Bearer KEY"'}.`,
      { status: 401, code: 'invalid_api_key' },
    );
  }

  return {
    headersFor({ method, headers }) {
      const { origin } = headers;
      if (origins.length === 0) return {};
      if (origin === undefined || !allows(origin)) return { vary: 'origin' };
      const asked = headers['access-control-request-headers'];
      return {
        vary: 'origin',
        'access-control-allow-origin': origin,
        ...(method === 'OPTIONS' && {
          'access-control-allow-methods': 'GET, POST',
          'access-control-allow-headers': asked ?? 'authorization, content-type',
          'access-control-max-age': `${preflightSeconds}`,
        }),
      };
    },
    check(request, { isOpen = false } = {}) {
      if (isLocal) checkHost(request);
      checkOrigin(request);
      if (!isOpen && request.method !== 'OPTIONS') checkKey(request);
    },
  };
}
