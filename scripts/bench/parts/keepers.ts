/** The traffic of a model's network with many parts: real keepers and catalogs, all connected by a simulated transport. */
import { join } from 'node:path';
import type { PeerId } from '@murmuration/base';
import type { Network } from '@murmuration/network';
import { Catalog, Keeper } from '@murmuration/peer';
import { offerOf, trunkOf } from '../../../test/offered-parts.ts';

interface Node {
  readonly catalog: Catalog;
  readonly keeper: Keeper;
}

/** Calls of `look` on every node after one offer, at most. */
const looksMax = 100;

class Mesh {
  readonly nodes = new Map<PeerId, Node>();
  /** Of inventories and offers, without the transport's framing. */
  sentBytes = 0;

  add(catalog: Catalog): void {
    const { peer } = catalog.store.identity;
    const network: Pick<Network, 'connected' | 'exchangeNotices' | 'fetchBlob'> = {
      connected: () => [...this.nodes.keys()].filter((other) => other !== peer),
      exchangeNotices: async (other) => {
        this.#notify(peer, other);
        this.#notify(other, peer);
      },
      fetchBlob: async (cid, { from: [holder] = [] }) => {
        const bytes = (await this.#node(holder as PeerId).catalog.store.getBlob(cid)) as Uint8Array;
        this.sentBytes += bytes.length;
        return bytes;
      },
    };
    const keeper = new Keeper({ keeps: () => false, stays: true }, { catalog, network: () => network });
    this.nodes.set(peer, { catalog, keeper });
    for (const other of network.connected()) keeper.connected(other);
  }

  /** Until every node lists so many parts. */
  async settle(parts: number): Promise<void> {
    const nodes = [...this.nodes.values()];
    for (let looks = 0; nodes.some(({ catalog }) => catalog.parts().length < parts); looks++) {
      if (looks === looksMax) throw new Error(`offer ${parts} did not reach all keepers`);
      for (const { keeper } of nodes) await keeper.look();
    }
  }

  #node(peer: PeerId): Node {
    return this.nodes.get(peer) as Node;
  }

  #notify(from: PeerId, to: PeerId): void {
    const notices = this.#node(from).keeper.notices.list();
    for (const { length } of notices) this.sentBytes += length;
    this.#node(to).keeper.notices.take(from, notices);
  }
}

/** The mean of the bytes that a node sends from its start until it knows the offers of all parts, which come one by one. */
export async function measureKeeperTraffic(count: number, directory: string): Promise<number> {
  const trunk = trunkOf('model');
  const mesh = new Mesh();
  try {
    for (let index = 0; index < count; index++)
      mesh.add(await Catalog.create(join(directory, `${index}`), trunk));
    for (const [index, { catalog }] of [...mesh.nodes.values()].entries()) {
      const { bytes, weights } = offerOf(trunk, `part-${index}`);
      await catalog.add([[catalog.check(bytes), bytes]], weights);
      await mesh.settle(index + 1);
    }
    return mesh.sentBytes / count;
  } finally {
    for (const { catalog } of mesh.nodes.values()) catalog.close();
  }
}
