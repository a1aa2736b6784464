import type { PeerEvent } from '@murmuration/peer';

type DialOutcome = Extract<PeerEvent, { kind: 'dialled' }>['outcome'];

/** What an attempt to reach somebody has shown, as a person understands it. */
export const outcomeInWords: Readonly<Record<DialOutcome, string>> = {
  connected: 'connected',
  silent: 'no answer: the peer is offline, or behind NAT or a firewall',
  refused: 'connection refused: the host is up, but no peer listens on this port',
  'unknown-name': 'DNS lookup failed (is this machine online?)',
  'no-route': 'no route to host (is this machine online?)',
  'other-peer': 'the peer at this address is not the one in the link',
  'other-run': 'the peer at this address is in another run: ask for a newer link',
  'no-handshake':
    'handshake failed: a closed run needs a link with its secret (`murmur link` prints it), and peers may refuse a peer that is excluded or not on their allowlist',
  'not-admitted': 'this peer does not allow connections with that peer',
  foreign: 'a private address of another network',
  failed: 'the service at this address is not a murmur peer',
};

export const withoutPeer = (address: string): string => address.replace(/\/p2p\/[^/]+$/, '');

/** `undefined` for a connection: what follows from it is told. */
export function dialInWords({
  address,
  outcome,
  againMs,
}: Extract<PeerEvent, { kind: 'dialled' }>): string | undefined {
  if (outcome === 'connected') return undefined;
  const again = againMs === undefined ? '' : '; retrying';
  return `${withoutPeer(address)}: ${outcomeInWords[outcome]}${again}`;
}

/** `address`: where others reach this peer, if one has told. */
export const reachableInWords = (address: string | undefined): string =>
  `this peer is reachable${address === undefined ? '' : ` at ${address}`}`;
