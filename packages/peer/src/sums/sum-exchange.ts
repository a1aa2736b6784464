/**
 * Copies statements and transcripts between neighbors. After each change a peer exchanges inventories with all of them, as
 * notices, and both sides pull what they lack, as blobs. An inventory is only a hint: it is not signed, kept or forwarded.
 */

import { type Cid, decodeCbor, encodeCbor, type PeerId, parseCid } from '@murmuration/base';
import type { Network, Notices } from '@murmuration/network';
import {
  SecureError,
  type SecureSums,
  sitesMax,
  statementBytesMax,
  sumsMax,
  supersedes,
} from '@murmuration/secure';
import { equals } from 'uint8arrays/equals';
import * as z from 'zod';
import type { Clock } from '../clock.ts';
import { badInventoryMs, inventoryBytesMax } from '../defaults.ts';
import { SumBlobs } from './sum-blobs.ts';

const cid = z.string().transform((text) => parseCid(text));
const inventorySchema = z.object({
  transcripts: z.array(cid).max(sumsMax),
  statements: z
    .array(z.object({ site: z.string(), serial: z.int(), key: z.instanceof(Uint8Array), blob: cid }))
    .max(sitesMax),
});
type Inventory = z.infer<typeof inventorySchema>;

/** `undefined` for a notice of another kind. */
function inventoryIn(notice: Uint8Array): Inventory | undefined {
  try {
    return notice.length > inventoryBytesMax ? undefined : inventorySchema.safeParse(decodeCbor(notice)).data;
  } catch {
    return undefined;
  }
}

interface Neighbor {
  /** How many transcripts it has; absent before its first inventory. */
  sums?: number;
  /** Whether the next `look` exchanges inventories with it. */
  isDue: boolean;
  isExchanging: boolean;
  pulls: number;
  ignoredUntilMs: number;
}

interface Offer {
  readonly blob: Cid;
  readonly bytesMax: number;
  isNew(): boolean;
  take(bytes: Uint8Array): void;
}

export interface SumExchangeComponents {
  readonly clock: Clock;
  readonly sums: SecureSums;
  readonly network: Pick<Network, 'connected' | 'exchangeNotices' | 'fetchBlob'>;
  readonly signal: AbortSignal;
  /** `sums` may have changed. */
  onTaken(): void;
  onError(error: unknown): void;
}

export class SumExchange implements Notices {
  readonly blobs: SumBlobs = new SumBlobs();
  readonly #self: PeerId;
  readonly #components: SumExchangeComponents;
  readonly #neighbors = new Map<PeerId, Neighbor>();
  readonly #pulling = new Set<Cid>();
  #inventory: Uint8Array = encodeCbor({ transcripts: [], statements: [] });

  constructor(self: PeerId, components: SumExchangeComponents) {
    this.#self = self;
    this.#components = components;
  }

  /** Whether a neighbor lacks a transcript that this peer has. */
  get isAhead(): boolean {
    const { length } = this.#components.sums.sums;
    return this.#neighbors.values().some(({ sums = length }) => sums < length);
  }

  list(): readonly Uint8Array[] {
    return [this.#inventory];
  }

  take(from: PeerId, notices: readonly Uint8Array[]): boolean {
    const inventory = notices.values().map(inventoryIn).find(Boolean);
    if (!inventory) return true;
    const neighbor = this.#neighborOf(from);
    const offers = this.#offersIn(inventory).filter((offer) => offer.isNew());
    neighbor.sums = inventory.transcripts.length;
    // A pull may fail, and inventories may overtake each other.
    neighbor.isDue ||= offers.length > 0 || neighbor.sums < this.#components.sums.sums.length;
    if (this.#components.clock.now() >= neighbor.ignoredUntilMs)
      for (const offer of offers) this.#pull(from, neighbor, offer).catch(this.#components.onError);
    return true;
  }

  /** Serves what `sums` holds now, and sends the inventory if it has changed. */
  publish(): void {
    const { sums, network } = this.#components;
    const inventory = encodeCbor({
      transcripts: sums.sums.map(({ step, transcript }) => this.blobs.hold(step, transcript, 'sum')),
      statements: sums.statements.map(({ site, serial, key, bytes }) => ({
        site,
        serial,
        key,
        blob: this.blobs.hold(site, bytes, site === this.#self ? 'masked' : 'relay'),
      })),
    });
    if (equals(inventory, this.#inventory)) return;
    this.#inventory = inventory;
    for (const peer of network.connected()) void this.#exchange(peer);
  }

  /** To be called now and then: greets new neighbors, and repeats what has failed. */
  look(): void {
    const connected = this.#components.network.connected();
    for (const peer of this.#neighbors.keys()) if (!connected.includes(peer)) this.#neighbors.delete(peer);
    for (const peer of connected) if (this.#neighborOf(peer).isDue) void this.#exchange(peer);
  }

  #neighborOf(peer: PeerId): Neighbor {
    const neighbor = this.#neighbors.get(peer) ?? {
      isDue: true,
      isExchanging: false,
      pulls: 0,
      ignoredUntilMs: 0,
    };
    this.#neighbors.set(peer, neighbor);
    return neighbor;
  }

  async #exchange(peer: PeerId): Promise<void> {
    const neighbor = this.#neighborOf(peer);
    if (neighbor.isExchanging) return;
    const sent = this.#inventory;
    neighbor.isExchanging = true;
    neighbor.isDue = false;
    await this.#components.network.exchangeNotices(peer).catch(() => {
      neighbor.isDue = true;
    });
    neighbor.isExchanging = false;
    if (sent !== this.#inventory) await this.#exchange(peer);
  }

  #offersIn({ transcripts, statements }: Inventory): readonly Offer[] {
    const { sums } = this.#components;
    const step = sums.sums.length;
    return [
      ...transcripts.slice(step, step + 1).map((blob) => ({
        blob,
        bytesMax: sitesMax * statementBytesMax,
        isNew: () => sums.sums.length === step,
        take: (bytes: Uint8Array) => sums.takeTranscript(bytes),
      })),
      ...statements.map((offered) => ({
        blob: offered.blob,
        bytesMax: statementBytesMax,
        isNew: () =>
          sums.statements.every((known) => known.site !== offered.site || supersedes(offered, known)),
        take: (bytes: Uint8Array) => sums.takeStatement(bytes),
      })),
    ];
  }

  async #pull(peer: PeerId, neighbor: Neighbor, { blob, bytesMax, isNew, take }: Offer): Promise<void> {
    const { network, signal, onTaken } = this.#components;
    if (this.#pulling.has(blob) || neighbor.pulls > sitesMax) return;
    this.#pulling.add(blob);
    neighbor.pulls += 1;
    const bytes = await network.fetchBlob(blob, { bytesMax, from: [peer], signal }).catch(() => undefined);
    neighbor.pulls -= 1;
    this.#pulling.delete(blob);
    if (!bytes || signal.aborted || !isNew()) return;
    try {
      take(bytes);
    } catch (error) {
      if (!(error instanceof SecureError && error.code === 'bad-message')) throw error;
    } finally {
      if (isNew()) neighbor.ignoredUntilMs = this.#components.clock.now() + badInventoryMs;
      onTaken();
    }
  }
}
