/** Rendezvous, and why a peer is alone: for the terminal and `murmur doctor`. */
import type { Surroundings } from '@murmuration/peer';

export function rendezvousInWords(nodes: readonly string[], offSwitch = '--no-rendezvous'): string {
  const dht = nodes.some((node) => node.includes('.hyperdht.org:'))
    ? 'the public HyperDHT'
    : `the DHT at ${nodes[0]}`;
  return `finding peers through ${dht}, whose nodes see your IP address; ${offSwitch} turns this off`;
}

const overTcp = [
  'forward a TCP port on one router, and start that peer with --listen PORT --announce /ip4/PUBLIC-IP/tcp/PORT; the others join with its link',
  'run `murmur join LINK --observer --listen 4150` on a public machine; all peers then join with its link',
] as const;
const thirdPeer = 'let a peer join from another network: it forwards for both';
const newLink = 'ask a running peer to restart with --rendezvous, and join with its new link';

export const exclusionInWords = [
  'the founders have excluded this peer, so it dials the others only about once a minute',
  'ask a founder to readmit it with `murmur exclude PEER-ID --readmit`, or stop it',
] as const;

/** The cause, and then remedies of which one is enough. */
const isolations: Readonly<Record<NonNullable<Surroundings['isolation']>, readonly [string, ...string[]]>> = {
  'private-addresses': [
    'the link has only private addresses, and its peers are offline or in another network',
    newLink,
    ...overTcp,
  ],
  'no-answer': [
    "the link's peers are offline, behind a firewall, or have a new address",
    'ask for a newer link (`murmur link`)',
    newLink,
    ...overTcp,
  ],
  'rendezvous-off': [
    'the link relies on rendezvous, which is off here. It stays off once a peer has been restricted, as by --privacy, --no-mdns or a proxy',
    'pass --rendezvous, without MURMUR_RENDEZVOUS=off; DHT nodes then see your IP address',
    ...overTcp,
  ],
  'rendezvous-unavailable': [
    'hole punching needs the native modules udx-native and sodium-native, which do not load here',
    'reinstall murmur, on Linux with glibc, macOS or Windows',
    ...overTcp,
  ],
  'dht-unreachable': [
    'no DHT node answers: this network is offline or blocks UDP, or the bootstrap nodes are down',
    'allow outgoing UDP, or use another network',
    'if the run has its own bootstrap node, start it with --rendezvous-serve, and open its four UDP ports',
    ...overTcp,
  ],
  'nobody-online': [
    'no other peer of the run is online in the DHT',
    'ask a participant to start its peer, or to run `murmur doctor` if it is running',
    'if the founders have replaced the secret, ask one for the current link, and run `murmur join` with it',
  ],
  'symmetric-nat': [
    'a peer is online, but this one is behind symmetric NAT, and probably the other too. Hole punching cannot cross two',
    thirdPeer,
    ...overTcp,
  ],
  'punch-failed': ['a peer is online, but hole punching has failed so far', thirdPeer, ...overTcp],
  'handshake-failed': [
    'a peer was reached, but the handshake broke off or timed out: that peer is overloaded, or packets are lost',
    'wait for the next attempt; if this lasts, run `murmur doctor` on both peers',
  ],
  refused: [
    'a peer was reached, but the connection was refused',
    "check that neither peer is excluded, or missing from the other's allowlist; a full peer refuses too",
  ],
  excluded: exclusionInWords,
};

export function isolationInWords(isolation: keyof typeof isolations): {
  readonly text: string;
  readonly details: readonly string[];
} {
  const [cause, ...remedies] = isolations[isolation];
  return {
    text: `no peer is connected: ${cause}. ${remedies.length > 1 ? 'Do any one of these' : 'Remedy'}:`,
    details: remedies,
  };
}
