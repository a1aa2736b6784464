/** The traffic of a model's network with many parts: real nodes in one process, with offers whose ledgers had no training. */
import { join } from 'node:path';
import { startKeeper } from '../../../packages/peer/test/parts/model-nodes.ts';
import { offerOf, trunkOf } from '../../../test/offered-parts.ts';
import { until } from '../friends/friend.ts';

/** The mean of the bytes that a node sends from its start until it knows the offers of all parts, which come one by one. */
export async function measureKeeperTraffic(count: number, directory: string): Promise<number> {
  const trunk = trunkOf('model');
  const keepers: Awaited<ReturnType<typeof startKeeper>>[] = [];
  try {
    for (let index = 0; index < count; index++)
      keepers.push(await startKeeper(join(directory, `${index}`), trunk, () => false, keepers[0]?.node));
    for (const [index, keeper] of keepers.entries()) await keeper.offer(offerOf(trunk, `part-${index}`));
    await until(() => keepers.every(({ catalog }) => catalog.parts().length === count) || undefined);
    return keepers.reduce((sum, { node }) => sum + node.network.traffic().sent, 0) / count;
  } finally {
    await Promise.all(keepers.map((keeper) => keeper.stop()));
  }
}
