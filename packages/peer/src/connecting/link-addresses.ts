/** Which addresses belong into a link: those by which a newcomer most likely finds the run, and few of them. */
import { isWebSocket, parseAddress, type Reach, reachOf } from '@murmuration/network';
import type { Store } from '@murmuration/store';
import { linkAddressesOfOthersMax, linkAddressesOwnMax, linkPeersMax, seenLatelyMs } from '../defaults.ts';
import type { PeerStatus } from '../events/peer-status.ts';
import { lastStatus } from '../events/saved-status.ts';
import { linkFacts, type SavedAddresses, savedAddresses } from './saved-addresses.ts';
import { excludedPeers } from './stored-exclusions.ts';

/** The bootstrap addresses for a run link, and their reachability. */
export interface LinkAddresses {
  /** Multiaddrs, each with `/p2p/<peer id>`, and then those of rendezvous nodes. */
  readonly addresses: readonly string[];
  /** How far the best of them reaches; `undefined` where none is known. */
  readonly reach: Reach | undefined;
  /** Nobody has connected to its public addresses yet, so it has the private ones too. */
  readonly isUnconfirmed?: true;
}

/** Selects which addresses a run link contains. */
export interface LinkAddressOptions {
  /** Includes LAN addresses even if there are public ones. */
  readonly lan?: boolean;
}

/** What reaches less far serves only where nothing better is known. */
const farthestFirst: readonly Reach[] = ['public', 'local', 'loopback'];

interface Place {
  readonly address: string;
  readonly reach: Reach;
}

const peerIn = (address: string): string => /\/p2p\/([^/]+)$/.exec(address)?.[1] ?? '';

/** The ways to one peer, those over another peer last. */
const directFirst = (places: readonly Place[]): Place[] =>
  [...places].sort((a, b) => Number(isRelayed(a)) - Number(isRelayed(b)));
const isRelayed = ({ address }: Place): boolean => address.includes('/p2p-circuit');

/** Sites behind a proxy need a WebSocket address. It comes last. */
function ofEachTransport(addresses: readonly string[], countMax: number): string[] {
  const { tcp = [], webSocket = [] } = Object.groupBy(addresses, (address) =>
    isWebSocket(parseAddress(address)) ? 'webSocket' : 'tcp',
  );
  return [...tcp.slice(0, countMax), ...webSocket.slice(0, countMax)];
}

const withoutPeer = (address: string): string => address.replace(/\/p2p\/[^/]+$/, '');

/** Addresses of this peer that others have dialled in vain. Older releases did not note it. */
function triedInVain(store: Pick<Store, 'getSetting'>): ReadonlySet<string> {
  const status: Partial<PeerStatus> | undefined = lastStatus(store)?.status;
  const outcomes = Map.groupBy(status?.surroundings?.tried ?? [], ({ address }) => withoutPeer(address));
  const inVain = [...outcomes].filter(([, tries]) => tries.every(({ outcome }) => outcome !== 'connected'));
  return new Set(inVain.map(([address]) => address));
}

/**
 * What the owner announces is where others reach this peer, be it in a network of their own. A public address behind a
 * firewall is as good as a private one.
 */
function ownPlaces({ own, announced }: SavedAddresses, self: string, inVain: ReadonlySet<string>): Place[] {
  const given = new Set(announced.map((address) => `${withoutPeer(address)}/p2p/${self}`));
  const found = own.filter((address) => !given.has(address));
  return [
    ...[...given].map(
      (address): Place => ({ address, reach: reachOf(address) === 'loopback' ? 'loopback' : 'public' }),
    ),
    ...found.map((address): Place => {
      const reach = reachOf(address);
      return { address, reach: reach === 'public' && inVain.has(withoutPeer(address)) ? 'local' : reach };
    }),
  ];
}

/** The other peers that were connected lately, the last one first. */
function placesOfOthers({ known, seenMs }: SavedAddresses, without: ReadonlySet<string>): Place[][] {
  const newestMs = Math.max(0, ...Object.values(seenMs));
  const seen = (peer: string): number => seenMs[peer] ?? 0;
  return [...Map.groupBy(known, peerIn)]
    .filter(([peer]) => !without.has(peer) && seen(peer) >= newestMs - seenLatelyMs)
    .reverse()
    .sort(([a], [b]) => seen(b) - seen(a))
    .map(([, addresses]) => addresses.map((address) => ({ address, reach: reachOf(address) })));
}

/** Those who only looked in: whoever follows a run for an hour is no way into it. */
function passersBy(store: Pick<Store, 'getSetting'>): {
  readonly here: Set<string>;
  readonly gone: Set<string>;
} {
  const { roster, met = [] } = lastStatus(store) ?? {};
  const others = roster ? met.filter(({ peer }) => !roster.includes(peer)) : [];
  const { here = [], gone = [] } = Object.groupBy(others, ({ isConnected }) =>
    isConnected ? 'here' : 'gone',
  );
  const peersOf = (list: typeof others): Set<string> => new Set(list.map(({ peer }) => peer));
  return { here: peersOf(here), gone: peersOf(gone) };
}

/** Selects the addresses for a run link: the peer's own first, then those of other peers. The peer may be running. */
export function linkAddresses(
  store: Pick<Store, 'getSetting' | 'identity'>,
  { lan = false }: LinkAddressOptions = {},
): LinkAddresses {
  const saved = savedAddresses(store);
  const { rendezvous, isUnconfirmed } = linkFacts(store);
  const self = store.identity.peer;
  const { here, gone } = passersBy(store);
  const own = ownPlaces(saved, self, triedInVain(store));
  const others = placesOfOthers(saved, new Set(['', self, ...excludedPeers(store), ...gone]));
  // A run that lives on one machine does not leave it because somebody in the same network looks on.
  const leads = (place: Place): boolean => place.reach === 'public' || !here.has(peerIn(place.address));
  const reach = farthestFirst.find((candidate) =>
    [own, ...others].flat().some((place) => place.reach === candidate && leads(place)),
  );
  const choose = (places: readonly Place[], countMax: number, wanted = reach): string[] =>
    ofEachTransport(
      directFirst(places)
        .filter((place) => place.reach === wanted || (lan && place.reach === 'local'))
        .map(({ address }) => address),
      countMax,
    );
  const isDoubtful = reach === 'public' && isUnconfirmed === true;
  const near = isDoubtful ? choose(own, linkAddressesOwnMax, 'local') : [];
  const chosen = [
    [...new Set([...choose(own, linkAddressesOwnMax), ...near])],
    ...others.map((places) => choose(places, linkAddressesOfOthersMax)),
  ];
  const addresses = chosen.filter((ofPeer) => ofPeer.length > 0).slice(0, linkPeersMax);
  if (rendezvous) return { addresses: [...addresses.flat(), ...rendezvous], reach: 'public' };
  return { addresses: addresses.flat(), reach, ...(isDoubtful && { isUnconfirmed: true }) };
}
