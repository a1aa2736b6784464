/** The page of a folder, with what its owner can do. */
import { resolve } from 'node:path';
import { checkWay } from '@murmuration/peer';
import { statusOf } from '@murmuration/run';
import { isLoopback } from '@murmuration/system/web';
import { createPage, type Page } from '../page.ts';
import { leaveRun } from './leave-run.ts';
import { openOwnActions } from './own-actions.ts';
import { forgetKey, keyOf, lastPort, noteAddress, notePort, servedPage } from './page-files.ts';

export interface OwnPageInit {
  readonly store: string;
  readonly host?: string | undefined;
  readonly port?: number | undefined;
  /** The folder's peer, if this process runs it: without it nobody can say goodbye. */
  readonly peer?: Parameters<typeof leaveRun>[0] | undefined;
}

export async function openOwnPage({ store: folder, host, port, peer }: OwnPageInit): Promise<Page> {
  const store = resolve(folder);
  // Whoever names another folder hears that, and nothing is written there.
  await statusOf(store);
  if (host !== undefined && !isLoopback(host)) checkWay(store, 'serve');
  const isServed = (await servedPage(store)) !== undefined;
  // The page of the running peer can do more than another one.
  const isFound = peer !== undefined || !isServed;
  // A bookmark leads to where the peer has its page: not to a port that was named for one call of `murmur page`, nor to the
  // one beside a page that is still open.
  const isUsual = port === undefined ? !isServed : peer !== undefined;
  const actions = await openOwnActions(store, peer && (() => leaveRun(peer)));
  const page = await createPage({
    directory: store,
    host,
    port,
    usualPort: lastPort(store),
    key: keyOf(store),
    actions,
    onFault: (error) => console.error(error),
  });
  if (isFound) noteAddress(store, page.address);
  if (isUsual) notePort(store, page.address);
  return {
    address: page.address,
    async close() {
      forgetKey(store, page.address);
      actions.close();
      await page.close();
    },
  };
}
