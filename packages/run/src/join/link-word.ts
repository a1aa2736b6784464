/**
 * A run link as one word, which no shell and no chat window changes: `murmur1` and, in base58btc, canonical dag-cbor
 * with the first four bytes of its SHA-256 behind it.
 */

import { multiaddr } from '@multiformats/multiaddr';
import {
  type Cid,
  cidOfDigest,
  DigestError,
  decodeCbor,
  digestLength,
  digestOfCid,
  encodeCbor,
  peerIdOf,
  publicKeyOf,
  sha256,
} from '@murmuration/base';
import { concat } from 'uint8arrays/concat';
import { equals } from 'uint8arrays/equals';
import { fromString } from 'uint8arrays/from-string';
import { toString as textOf } from 'uint8arrays/to-string';
import { RunError } from '../errors.ts';
import { badLink, ofNewerMurmur } from './bad-link.ts';
import { checkMultiaddr, peersMax } from './link-address.ts';
import type { RunLink } from './run-link.ts';

const prefix = 'murmur1';
const checksumLength = 4;
/** A link with 64 signatures and 32 addresses has about 14,000 characters; base58 takes the square of the length. */
const wordLengthMax = 16_384;

/** An address as bytes, or as text if it names a transport without a binary form here. */
type PackedAddress = Uint8Array | string;
/** The public key of a peer, or null, and addresses that end with it. */
type PackedPeer = readonly [key: Uint8Array | null, ...addresses: PackedAddress[]];

/** Keys have one letter: each is in every link. */
interface PackedLink {
  /** Digest of the run's settings. */
  readonly r: Uint8Array;
  readonly a?: Uint8Array;
  readonly p: readonly PackedPeer[];
  readonly i?: Uint8Array;
  readonly c?: readonly [height: number, block: Uint8Array];
  readonly s?: Uint8Array;
}

const checksumOf = (bytes: Uint8Array): Uint8Array => sha256(bytes).slice(0, checksumLength);

/** Encodes a link in the compact `murmur1…` form for `parseRunLink`. Throws `RunError` `bad-link`. */
export function formatRunWord({ runId, peers, invitation, checkpoint, secret, amended }: RunLink): string {
  const packed: PackedLink = {
    r: digestOfCid(runId),
    ...(amended && { a: digestOfCid(amended) }),
    p: packPeers(peers),
    ...(invitation && { i: invitation }),
    ...(checkpoint && { c: [checkpoint.height, digestOfCid(checkpoint.block)] }),
    ...(secret && { s: secret }),
  };
  const bytes = encodeCbor(packed);
  const word = `${prefix}${textOf(concat([bytes, checksumOf(bytes)]), 'base58btc')}`;
  if (word.length > wordLengthMax)
    throw badLink(`at most ${wordLengthMax} characters`, `${word.length}`, ' Include fewer peers.');
  return word;
}

/** The word in a text, with all that is no letter or digit left out; `undefined` if there is none. */
export function findWord(text: string): string | undefined {
  const letters = text.replace(/[^A-Za-z0-9]/g, '');
  const at = letters.search(/murmur[1-9]/i);
  return at < 0 ? undefined : letters.slice(at);
}

/** Reads what `findWord` found. Throws `RunError` `bad-link`. */
export function parseWord(word: string): RunLink {
  if (word.slice(0, prefix.length).toLowerCase() !== prefix) throw badLink(`${prefix}…`, word, ofNewerMurmur);
  const bytes = word.length <= wordLengthMax ? decodeBase58(word.slice(prefix.length)) : undefined;
  const content = bytes?.subarray(0, -checksumLength);
  if (!bytes || !content || !equals(checksumOf(content), bytes.subarray(-checksumLength)))
    throw new RunError(
      `The run link is damaged: characters are missing, changed or added (it has ${word.length}). ` +
        `Copy the whole link, from ${prefix} to its last character, or ask for it again.`,
      { code: 'bad-link', length: word.length },
    );
  return unpack(content);
}

function decodeBase58(text: string): Uint8Array | undefined {
  try {
    return fromString(text, 'base58btc');
  } catch {
    return undefined;
  }
}

/** Addresses of one peer that stand together share its key. */
function packPeers(peers: readonly string[]): PackedPeer[] {
  if (peers.length > peersMax) throw badLink(`at most ${peersMax} peers`, `${peers.length} peers`);
  const groups: { readonly peer: string | undefined; readonly addresses: PackedAddress[] }[] = [];
  for (const text of peers) {
    const [, address = text, peer] = /^(.+)\/p2p\/([^/]+)$/.exec(checkMultiaddr(text)) ?? [];
    const last = groups.at(-1);
    if (last && last.peer === peer) last.addresses.push(packAddress(address));
    else groups.push({ peer, addresses: [packAddress(address)] });
  }
  return groups.map(({ peer, addresses }) => [peer === undefined ? null : publicKeyOf(peer), ...addresses]);
}

function packAddress(text: string): PackedAddress {
  try {
    return multiaddr(text).bytes;
  } catch {
    return text;
  }
}

const isDigest = (value: unknown): value is Uint8Array =>
  value instanceof Uint8Array && value.length === digestLength;

/** What is whole is still anybody's: each part is checked. */
function unpack(bytes: Uint8Array): RunLink {
  const { r, a, p, i, c, s, ...more } = contentOf(bytes);
  const [unknown] = Object.keys(more);
  if (unknown !== undefined)
    throw badLink('run, peers, invitation, checkpoint, secret', unknown, ofNewerMurmur);
  if (!isDigest(r)) throw badLink('the digest of a run', String(r));
  if (a !== undefined && !isDigest(a)) throw badLink('the digest of an amended run', String(a));
  if (i !== undefined && !(i instanceof Uint8Array && i.length > 0))
    throw badLink('an invitation', String(i));
  if (s !== undefined && !isDigest(s)) throw badLink('a secret of 32 bytes', typeof s);
  return {
    runId: cidOfDigest(r),
    ...(a && { amended: cidOfDigest(a) }),
    peers: unpackPeers(p),
    ...(i && { invitation: i }),
    ...(c !== undefined && { checkpoint: unpackCheckpoint(c) }),
    ...(s && { secret: s }),
  };
}

function contentOf(bytes: Uint8Array): Readonly<Record<string, unknown>> {
  try {
    const content = decodeCbor(bytes);
    if (typeof content === 'object' && content !== null && !Array.isArray(content))
      return content as Readonly<Record<string, unknown>>;
  } catch (error) {
    if (!(error instanceof DigestError)) throw error;
  }
  throw badLink('a map of run and peers', `${bytes.length} other bytes`, ofNewerMurmur);
}

function unpackPeers(packed: unknown): string[] {
  const groups: readonly unknown[] = Array.isArray(packed) ? packed : [undefined];
  const peers = groups.flatMap((group) => {
    const [key, ...addresses]: readonly unknown[] = Array.isArray(group) ? group : [];
    if (addresses.length === 0 || !(key === null || isDigest(key)))
      throw badLink('addresses of a peer', String(key));
    const end = key === null ? '' : `/p2p/${peerIdOf(key)}`;
    return addresses.map((address) => checkMultiaddr(`${unpackAddress(address)}${end}`));
  });
  if (peers.length > peersMax) throw badLink(`at most ${peersMax} peers`, `${peers.length} peers`);
  return peers;
}

function unpackAddress(address: unknown): string {
  if (typeof address === 'string') return address;
  try {
    if (address instanceof Uint8Array) return multiaddr(address).toString();
  } catch {
    // It is told below.
  }
  throw badLink('the bytes of a multiaddr', String(address), ofNewerMurmur);
}

function unpackCheckpoint(packed: unknown): NonNullable<RunLink['checkpoint']> {
  const [height, block]: readonly unknown[] = Array.isArray(packed) ? packed : [];
  if (!Number.isSafeInteger(height) || (height as number) < 1 || !isDigest(block))
    throw badLink('a trusted block: a round and the digest of its block', String(packed));
  return { height: height as number, block: cidOfDigest(block, 'dag-cbor') as Cid };
}
