/** Who may ask: checked before anything else of a request is read. */
import { createHash, timingSafeEqual } from 'node:crypto';
import type { IncomingMessage } from 'node:http';
import { isLoopback } from './listening.ts';
import { Refusal } from './refusal.ts';

/** What helps whoever is refused. */
interface Remedies {
  /** A web page of others. */
  origin?(origin: string): string;
  /** Who has no key, or another one. */
  readonly key?: string;
}

export interface GateInit {
  /** What the server is, in messages: `endpoint`. */
  readonly name: string;
  /** What clients must send as `Authorization: Bearer KEY`; absent: nothing. */
  readonly key?: string | undefined;
  /** Web pages of others that may use it, such as `https://example.org`; `*` is all of them. */
  readonly origins?: readonly string[] | undefined;
  readonly remedies?: Remedies;
}

const digestOf = (text: string): Buffer => createHash('sha256').update(text).digest();

/**
 * A page of a stranger can make its own name point to this machine, and its visitor's browser then takes the server
 * for a part of the page (DNS rebinding). The name is in `Host`.
 */
export function checkHost({ headers: { host = 'localhost' } }: IncomingMessage): void {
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

/** Browsers send an origin with all that pages ask of others, and do as much without reading the answer. */
export function checkOrigin(
  { headers: { origin, host } }: IncomingMessage,
  { name, origins = [], remedies }: GateInit,
): void {
  if (origin === undefined || origins.includes('*') || origins.includes(origin) || isOwn(origin, host))
    return;
  const remedy = remedies?.origin ? ` ${remedies.origin(origin)}` : '';
  throw new Refusal(
    `This ${name} does not accept requests from the origin ${JSON.stringify(origin)}.${remedy}`,
    { status: 403, code: 'origin_not_allowed' },
  );
}

export function checkKey(
  { headers: { authorization = '' } }: IncomingMessage,
  { name, key, remedies }: GateInit,
): void {
  if (key === undefined) return;
  const [, given = ''] = /^Bearer +(.*)$/i.exec(authorization) ?? [];
  if (timingSafeEqual(digestOf(given), digestOf(key))) return;
  const problem = given === '' ? 'Missing' : 'Incorrect';
  throw new Refusal(
    `${problem} key for this ${name}: ${remedies?.key ?? 'send it as "Authorization: Bearer KEY"'}.`,
    { status: 401, code: 'invalid_api_key' },
  );
}
