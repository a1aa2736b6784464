import { Catalog } from '@murmuration/peer';
import type { Trunk } from '@murmuration/protocol';
import { openStore } from '@murmuration/store';
import { ModelNode, saveLinkAddresses } from '../../src/index.ts';
import type { KeeperInit } from '../../src/keeper/keeper.ts';

/** A keeper on loopback in a new data directory, which knows the addresses of another one. */
export async function startKeeper(
  directory: string,
  trunk: Trunk,
  keeps: KeeperInit['keeps'],
  known?: ModelNode,
  more: Partial<Parameters<typeof ModelNode.start>[0]> = {},
) {
  openStore({ directory }).close();
  const catalog = await Catalog.create(directory, trunk);
  await saveLinkAddresses(catalog, known?.network.addresses() ?? []);
  const onFailure = (error: unknown): never => {
    throw error;
  };
  const listen = ['/ip4/127.0.0.1/tcp/0'];
  const node = await ModelNode.start({
    directory,
    catalog,
    keeps,
    stays: true,
    listen,
    mdns: false,
    onFailure,
    ...more,
  });
  return {
    node,
    catalog,
    offer: ({ bytes, weights }: { readonly bytes: Uint8Array; readonly weights: Uint8Array }) =>
      catalog.add([[catalog.check(bytes), bytes]], weights),
    stop: () => node.stop().finally(() => catalog.close()),
  };
}
