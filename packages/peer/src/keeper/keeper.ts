/**
 * One node of a model's network. Neighbours exchange inventories when they connect and after a change. A keeper downloads
 * the offers that it lacks, checks them, and only then lists them itself; it also downloads the weights of the parts that it
 * keeps. Other processes change the same catalog, so `look` compares it with what was sent last.
 */

import type { Cid, PeerId } from '@murmuration/base';
import { type DownloadProgress, type Network, NetworkError, type Notices } from '@murmuration/network';
import { offerBytesMax, ProtocolError } from '@murmuration/protocol';
import type { Catalog, ListedPart } from './catalog.ts';
import { fanout, offersAtOnce, offerTimeoutMs, passedOffersMax, repairEveryMs, retryMs } from './defaults.ts';
import { type EditionPart, editionOf } from './edition.ts';
import { PartsError } from './errors.ts';
import { encodeInventory, type Inventory, readInventory } from './inventory.ts';
import { Room, type RoomInit } from './room.ts';

export interface KeeperInit extends RoomInit {
  /** Whether to download a part's weights, and each newer offer's. */
  keeps(part: EditionPart): boolean;
  /** False for a command that only visits: others do not count it as a keeper. */
  readonly stays: boolean;
  readonly nickname?: string | null | undefined;
}

export interface KeeperComponents {
  readonly catalog: Catalog;
  network(): Pick<Network, 'connected' | 'exchangeNotices' | 'fetchBlob'> | undefined;
}

/** A neighbour, with its offers, and those of them whose weights it claims to have. */
export interface KnownKeeper {
  readonly peer: PeerId;
  readonly nickname: string | null;
  readonly offers: readonly Cid[];
  readonly holds: readonly Cid[];
}

const shuffled = <Item>(items: readonly Item[]): Item[] =>
  items
    .map((item) => ({ item, key: Math.random() }))
    .sort((a, b) => a.key - b.key)
    .map(({ item }) => item);

export class Keeper {
  readonly #init: KeeperInit;
  readonly #catalog: Catalog;
  readonly #network: KeeperComponents['network'];
  readonly #inventories = new Map<PeerId, Inventory>();
  readonly #room: Room;
  /** Offers that were downloaded, whether or not they were listed; with their bytes if they wait for room. */
  readonly #passed = new Map<Cid, number | undefined>();
  /** Parts whose weights are or were here. Their newer offers have the first claim to room. */
  readonly #held = new Set<Cid>();
  /** When each download that failed is due again. */
  readonly #retryMs = new Map<Cid, number>();
  #sent = { offers: '', holds: '' };
  #repairedMs = performance.now();
  #offers: Promise<void> | undefined;
  #weights: Promise<void> | undefined;

  constructor(init: KeeperInit, { catalog, network }: KeeperComponents) {
    this.#init = init;
    this.#catalog = catalog;
    this.#network = network;
    this.#room = new Room(init);
  }

  get #partBytes(): number {
    return Float32Array.BYTES_PER_ELEMENT * this.#catalog.trunk.run.initial.parameters;
  }

  /** For the network to exchange. */
  readonly notices: Notices = {
    list: () => [encodeInventory(this.#inventory())],
    take: (from, notices) => {
      const inventory = notices.map(readInventory).find(Boolean);
      if (inventory) this.#inventories.set(from, inventory);
      return true;
    },
  };

  connected(peer: PeerId): void {
    void this.#exchange(peer);
  }

  disconnected(peer: PeerId): void {
    this.#inventories.delete(peer);
  }

  /** Neighbours that stay. */
  keepers(): readonly KnownKeeper[] {
    return [...this.#inventories]
      .filter(([, { stays }]) => stays)
      .map(([peer, { offers, holds, nickname }]) => ({
        peer,
        nickname,
        offers,
        holds: holds.map((place) => offers[place] as Cid),
      }));
  }

  /** Called now and then. Resolves once the neighbours' offers are in the catalog. Rejects with `StoreError`. */
  async look(): Promise<void> {
    this.#offers ??= this.#fetchOffers().finally(() => {
      this.#offers = undefined;
    });
    await this.#offers;
    await this.#announce();
  }

  /** Downloads the weights of the parts that it keeps, as far as a neighbour has them and they fit. Rejects with `StoreError`. */
  fill(): Promise<void> {
    this.#weights ??= this.#fetchKept().finally(() => {
      this.#weights = undefined;
    });
    return this.#weights;
  }

  /** Neighbours that claim to have a part's weights. */
  holdersOf({ offer }: Pick<ListedPart, 'offer'>): readonly PeerId[] {
    return [...this.#inventories]
      .filter(([, { offers, holds }]) => holds.some((place) => offers[place] === offer))
      .map(([peer]) => peer);
  }

  /** Downloads a part's weights into the catalog. Throws `PartsError` `part-unavailable`. */
  async fetchWeights(part: EditionPart, onProgress?: (progress: DownloadProgress) => void): Promise<void> {
    const from = this.holdersOf(part);
    const { tensors } = part.state;
    const options = { bytesMax: this.#partBytes, from, ...(onProgress && { onProgress }) };
    const bytes = from.length > 0 ? await this.#fetch(tensors, options) : undefined;
    if (bytes) return this.#catalog.addWeights(tensors, bytes).then(() => this.#announce());
    throw new PartsError(
      `Cannot download the part ${part.name}: no keeper that is online has an intact copy. Try again when one of its ` +
        'peers or keepers is running.',
      { code: 'part-unavailable', part: part.name },
    );
  }

  #inventory(): Inventory {
    const parts = this.#catalog.parts();
    return {
      offers: parts.map(({ offer }) => offer),
      holds: parts.flatMap(({ state }, place) => (state && this.#catalog.weightsPath(state) ? [place] : [])),
      stays: this.#init.stays,
      nickname: this.#init.nickname ?? null,
    };
  }

  /** A neighbour that has gone gets the inventory when it connects again. */
  async #exchange(peer: PeerId): Promise<void> {
    await this.#network()
      ?.exchangeNotices(peer)
      .catch(() => undefined);
  }

  async #announce(): Promise<void> {
    const { offers, holds } = this.#inventory();
    const [before, now] = [this.#sent, performance.now()];
    this.#sent = { offers: offers.join(), holds: holds.map((place) => offers[place]).join() };
    const connected = this.#network()?.connected() ?? [];
    const visitors = connected.filter((peer) => this.#inventories.get(peer)?.stays === false);
    const differing = connected.filter(
      (peer) => this.#inventories.get(peer)?.offers.join() !== this.#sent.offers,
    );
    const isRepairDue = now - this.#repairedMs > repairEveryMs;
    if (isRepairDue) this.#repairedMs = now;
    const count = before.offers === this.#sent.offers ? Number(isRepairDue) : fanout;
    const tellsAll =
      before.holds !== this.#sent.holds || (!this.#init.stays && before.offers !== this.#sent.offers);
    const due = tellsAll
      ? connected
      : [...shuffled(differing).slice(0, count), ...(count > 0 ? visitors : [])];
    await Promise.all([...new Set(due)].map((peer) => this.#exchange(peer)));
  }

  #isDue(blob: Cid): boolean {
    if ((this.#retryMs.get(blob) ?? 0) > performance.now()) return false;
    this.#retryMs.delete(blob);
    return true;
  }

  #retryLater(blob: Cid): void {
    if (this.#retryMs.size >= passedOffersMax) this.#retryMs.clear();
    this.#retryMs.set(blob, performance.now() + retryMs);
  }

  #isPassed(offer: Cid): boolean {
    const bytes = this.#passed.get(offer);
    return bytes === undefined ? this.#passed.has(offer) : !this.#room.fits(bytes);
  }

  async #fetch(blob: Cid, options: Parameters<Network['fetchBlob']>[1]): Promise<Uint8Array | undefined> {
    try {
      return await this.#network()?.fetchBlob(blob, options);
    } catch (error) {
      if (!(error instanceof NetworkError)) throw error;
      this.#retryLater(blob);
      return undefined;
    }
  }

  /** Offers that a neighbour lists and this keeper has not seen, with that neighbour. */
  #unseen(): readonly (readonly [Cid, PeerId])[] {
    const known = new Set(this.#catalog.parts().map(({ offer }) => offer));
    const listed = shuffled([...this.#inventories]).flatMap(([peer, { offers }]) =>
      offers.map((offer) => [offer, peer] as const),
    );
    return [...new Map(listed)].filter(
      ([offer]) => !known.has(offer) && !this.#isPassed(offer) && this.#isDue(offer),
    );
  }

  async #fetchOffers(): Promise<void> {
    const unseen = this.#unseen();
    for (let from = 0; from < unseen.length; from += offersAtOnce) {
      const offers: (readonly [ListedPart, Uint8Array])[] = [];
      for (const [offer, peer] of unseen.slice(from, from + offersAtOnce))
        offers.push(...(await this.#fetchOffer(offer, peer)));
      if (offers.length > 0) await this.#list(offers);
    }
  }

  /** Without room, it takes only the offers that withdraw a listed part, or replace weights that are here. */
  async #list(offers: readonly (readonly [ListedPart, Uint8Array])[]): Promise<void> {
    const known = new Map(this.#catalog.parts().map((part) => [part.runId, part.state]));
    let takenBytes = 0;
    const taken = offers.filter(([{ runId, offer, state }, { length }]) => {
      const before = known.get(runId);
      if (before && this.#catalog.weightsPath(before)) this.#held.add(runId);
      const isTaken = (state ? this.#held : known).has(runId) || this.#room.fits(takenBytes + length);
      if (isTaken) takenBytes += length;
      else this.#passed.set(offer, length);
      return isTaken;
    });
    try {
      if (taken.length > 0) await this.#catalog.add(taken);
    } catch (error) {
      for (const [{ offer }] of taken) {
        this.#passed.delete(offer);
        this.#retryLater(offer);
      }
      throw error;
    } finally {
      this.#room.noteStored('offers');
    }
  }

  /** Whoever lists an offer that it cannot deliver, or an invalid one, is not asked again until its next inventory. */
  async #fetchOffer(offer: Cid, peer: PeerId): Promise<readonly (readonly [ListedPart, Uint8Array])[]> {
    if (!this.#inventories.has(peer)) return [];
    const signal = AbortSignal.timeout(offerTimeoutMs);
    const bytes = await this.#fetch(offer, { bytesMax: offerBytesMax, from: [peer], signal });
    if (this.#passed.size >= passedOffersMax) this.#passed.clear();
    if (bytes) this.#passed.set(offer, undefined);
    try {
      if (bytes) return [[this.#catalog.check(bytes), bytes]];
    } catch (error) {
      if (!(error instanceof ProtocolError)) throw error;
    }
    this.#inventories.delete(peer);
    return [];
  }

  async #fetchKept(): Promise<void> {
    const missing = editionOf(this.#catalog).parts.filter(
      (part) => this.#init.keeps(part) && !this.#catalog.weightsPath(part.state),
    );
    const claims = missing.filter(({ runId }) => this.#held.has(runId)).length;
    for (const part of missing) {
      const bytes = this.#partBytes * (this.#held.has(part.runId) ? 1 : 1 + claims);
      if (!this.#isDue(part.state.tensors) || !this.#room.fits(bytes)) continue;
      try {
        await this.fetchWeights(part);
        this.#room.noteStored('weights');
      } catch (error) {
        if (error instanceof PartsError) continue;
        this.#retryLater(part.state.tensors);
        throw error;
      }
    }
  }
}
