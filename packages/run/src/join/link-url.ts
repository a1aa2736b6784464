/**
 * A run link as a URL, which every release reads: `murmuration://<run
 * id>?peer=<multiaddr>&peer=…&invitation=<base64url>&checkpoint=<round>.<block id>&secret=<base64url>`. Shells cut it
 * at `?` and `&` unless it stands in quotes.
 */
import { digestLength, hasManifest, parseCid } from '@murmuration/base';
import type { Checkpoint } from '@murmuration/protocol';
import { badLink, checked, ofNewerMurmur } from './bad-link.ts';
import { checkMultiaddr, peersMax } from './link-address.ts';
import type { RunLink } from './run-link.ts';

const scheme = 'murmuration:';
/** A link with 64 signatures and 32 addresses has about 14,000 characters. */
const linkLengthMax = 32_768;
const keys: readonly string[] = ['peer', 'invitation', 'checkpoint', 'secret', 'amended'];

/** Multiaddrs stay readable: of what they are made of, a query needs nothing encoded but `%`, `+` and the like. */
const inQuery = (text: string): string =>
  encodeURIComponent(text).replaceAll('%2F', '/').replaceAll('%3A', ':');

/** Encodes a link as a URL for `parseRunLink`. Throws `RunError` `bad-link` for an invalid multiaddr. */
export function formatRunLink({ runId, peers, invitation, checkpoint, secret, amended }: RunLink): string {
  const parts = peers.map((peer) => `peer=${inQuery(checkMultiaddr(peer))}`);
  if (amended) parts.push(`amended=${amended}`);
  if (invitation) parts.push(`invitation=${Buffer.from(invitation).toString('base64url')}`);
  if (checkpoint) parts.push(`checkpoint=${formatCheckpoint(checkpoint)}`);
  if (secret) parts.push(`secret=${Buffer.from(secret).toString('base64url')}`);
  return endingInLetter(`${scheme}//${runId}${parts.length > 0 ? `?${parts.join('&')}` : ''}`);
}

/** Punctuation at the end would be taken for that of the sentence around the link. */
const endingInLetter = (link: string): string =>
  link.replace(/[^\w/-]$/, (mark) => `%${mark.charCodeAt(0).toString(16).toUpperCase()}`);

/** Whether a text without blanks has such a link in it. */
export const isRunUrl = (text: string): boolean => /murmuration:/i.test(text);

/** The link without what chat windows put around it. */
const bare = (text: string): string =>
  text
    .replace(/^.*?(?=murmuration:)/i, '')
    .replace(/[^\w/-]+$/, '')
    .replaceAll('&amp;', '&');

/** Reads such a link. Throws `RunError` `bad-link` that says what was expected and what came. */
export function parseRunUrl(text: string): RunLink {
  const link = bare(text.slice(0, linkLengthMax + 1));
  const url = link.length <= linkLengthMax && URL.canParse(link) ? new URL(link) : undefined;
  if (url?.protocol !== scheme) throw badLink('murmuration://<run id>?peer=<multiaddr>…', link);
  const runId = checked(() => parseCid(url.host), 'a run id (bafk…) after murmuration://', url.host);
  if (hasManifest(runId)) throw badLink('a run id (bafkrei…) after murmuration://', runId);
  if (!['', '/'].includes(url.pathname) || url.hash || url.username)
    throw badLink('nothing between run id and ?, and no #', link.slice(scheme.length));
  for (const key of url.searchParams.keys())
    if (!keys.includes(key))
      throw badLink('only peer=, invitation=, checkpoint= and secret= after ?', key, ofNewerMurmur);
  const peers = url.searchParams.getAll('peer').map(checkMultiaddr);
  if (peers.length > peersMax) throw badLink(`at most ${peersMax} peers`, `${peers.length} peers`);
  const only = (key: string): string | undefined => {
    const [value, ...more] = url.searchParams.getAll(key);
    if (more.length > 0) throw badLink(`at most one ${key}`, `${more.length + 1} ${key}s`);
    return value;
  };
  const [invitation, checkpoint, secret] = [only('invitation'), only('checkpoint'), only('secret')];
  const amended = only('amended');
  return {
    runId,
    ...(amended !== undefined && { amended: checked(() => parseCid(amended), 'amended=<run id>', amended) }),
    peers,
    ...(invitation === undefined ? {} : { invitation: decodeBytes('invitation', invitation) }),
    ...(checkpoint === undefined ? {} : { checkpoint: parseCheckpoint(checkpoint) }),
    ...(secret === undefined ? {} : { secret: decodeSecret(secret) }),
  };
}

const formatCheckpoint = ({ height, block }: Checkpoint): string => `${height}.${block}`;

function parseCheckpoint(text: string): Checkpoint {
  const [, height = '', block = ''] = /^([1-9]\d{0,9})\.([a-z0-9]+)$/.exec(text) ?? [];
  const expected = 'checkpoint=<round>.<block id> such as 640.bafyrei…';
  if (height === '') throw badLink(expected, text);
  const id = checked(() => parseCid(block), expected, text);
  if (!hasManifest(id)) throw badLink(expected, text);
  return { height: Number(height), block: id };
}

function decodeBytes(key: string, text: string): Uint8Array {
  const bytes = Buffer.from(text, 'base64url');
  if (bytes.length === 0 || bytes.toString('base64url') !== text) throw badLink(`${key}=<base64url>`, text);
  return new Uint8Array(bytes);
}

function decodeSecret(text: string): Uint8Array {
  const bytes = decodeBytes('secret', text);
  if (bytes.length !== digestLength) throw badLink('a secret of 32 bytes', `${bytes.length} bytes`);
  return bytes;
}
