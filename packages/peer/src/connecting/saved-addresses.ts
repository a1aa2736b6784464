import type { Settings } from '@murmuration/store';
import { getJson, putJson } from '../json-settings.ts';
import { savedConfig } from '../peer-config.ts';

const ownAddressesSetting = 'own-addresses';
const knownAddressesSetting = 'known-addresses';
const announcedSetting = 'announced-addresses';
const linkFactsSetting = 'link-facts';
const portSetting = 'port';
const seenSetting = 'seen-peers';

const addressesIn = (store: Pick<Settings, 'getSetting'>, name: string): readonly string[] =>
  getJson(store, name) ?? [];

/** What a folder tells of where its run can be found. */
export interface SavedAddresses {
  /** Where this peer is reached, with its id. */
  readonly own: readonly string[];
  /** Where its owner says that it is reached, without its id. */
  readonly announced: readonly string[];
  /** Addresses of other peers of the run: those of the link that this peer joined by, and those that it met. */
  readonly known: readonly string[];
  /** When each of them was connected last, as this machine's clock had it. */
  readonly seenMs: Readonly<Record<string, number>>;
}

/** Keeps addresses for links that are printed while the peer does not run, and for its next life. */
export function saveAddresses(
  store: Settings,
  {
    own,
    announced,
    known,
    connected,
  }: Omit<SavedAddresses, 'seenMs'> & { readonly connected: readonly string[] },
): void {
  const save = (name: string, value: unknown): void => putJson(store, name, value);
  save(announcedSetting, announced);
  if (own.length > 0) save(ownAddressesSetting, own);
  if (known.length === 0) return;
  save(knownAddressesSetting, known);
  const now = Date.now();
  const seen = { ...seenIn(store), ...Object.fromEntries(connected.map((peer) => [peer, now])) };
  const isKnown = (peer: string): boolean => known.some((address) => address.endsWith(`/p2p/${peer}`));
  save(seenSetting, Object.fromEntries(Object.entries(seen).filter(([peer]) => isKnown(peer))));
}

/** What a link depends on beside the addresses. */
interface LinkFacts {
  /** The bootstrap nodes that this peer used last. */
  readonly rendezvous?: readonly string[] | undefined;
  /** Whether no public address of the run has worked since this peer's start. */
  readonly isUnconfirmed?: boolean;
}

export const saveLinkFacts = (store: Settings, facts: LinkFacts): void =>
  putJson(store, linkFactsSetting, facts);

export const linkFacts = (store: Pick<Settings, 'getSetting'>): LinkFacts =>
  getJson(store, linkFactsSetting) ?? {};

const seenIn = (store: Pick<Settings, 'getSetting'>): Readonly<Record<string, number>> =>
  getJson(store, seenSetting) ?? {};

export const savedAddresses = (store: Pick<Settings, 'getSetting'>): SavedAddresses => ({
  own: addressesIn(store, ownAddressesSetting),
  announced: addressesIn(store, announcedSetting),
  known: [...(savedConfig(store).bootstrap ?? []), ...knownAddresses(store)],
  seenMs: seenIn(store),
});

/** The port on which this peer listened last. */
export function lastPort(store: Pick<Settings, 'getSetting'>): number | undefined {
  const port = getJson<number>(store, portSetting);
  if (port !== undefined) return port;
  // Of a folder that an earlier version wrote: there listened addresses come first.
  const ports = addressesIn(store, ownAddressesSetting).flatMap(
    (address) => /\/tcp\/(\d+)\/p2p\//.exec(address)?.[1] ?? [],
  );
  return ports[0] === undefined ? undefined : Number(ports[0]);
}

export const savePort = (store: Pick<Settings, 'putSetting'>, port: number): void =>
  putJson(store, portSetting, port);

/** Addresses of other peers of the run. */
export const knownAddresses = (store: Pick<Settings, 'getSetting'>): readonly string[] =>
  addressesIn(store, knownAddressesSetting);

/** Returns the last known addresses of this peer, followed by those of other peers of the run. */
export const lastAddresses = (store: Pick<Settings, 'getSetting'>): readonly string[] => [
  ...addressesIn(store, ownAddressesSetting),
  ...knownAddresses(store),
];
