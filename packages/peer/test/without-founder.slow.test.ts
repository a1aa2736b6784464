import { createPeer, type Peer } from '@murmuration/peer';
import { until } from '../../../test/until.ts';
import { virtualTest } from '../../../test/virtual-test.ts';
import { createTinyRun, loopback } from './tiny-run.ts';

virtualTest(
  'two of three peers find each other after a restart, without the one in their link',
  async (t) => {
    const run = await createTinyRun({ founders: 3, rounds: 10_000 });
    t.after(() => run.remove());
    const start = (index: number, bootstrap?: string[]): Promise<Peer> =>
      createPeer({
        runId: run.runId,
        config: {
          ...loopback,
          directory: run.store(index),
          data: [run.text],
          ...(bootstrap && { bootstrap }),
        },
      });
    const first = await start(0);
    const others = [await start(1, first.addresses()), await start(2, first.addresses())];
    const areConnected = (peers: readonly Peer[], count: number): boolean =>
      peers.every((peer) => peer.status().connected === count);
    await until('all three are connected', () => areConnected([first, ...others], 2));
    for (const peer of [first, ...others]) await peer.stop();

    const again = [await start(1), await start(2)];
    t.after(() => Promise.all(again.map((peer) => peer.stop())));
    await until('the two are connected', () => areConnected(again, 1));
  },
);
