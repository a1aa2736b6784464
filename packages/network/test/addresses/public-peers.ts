/**
 * Three peers with public addresses, of whom B and C know A's only. For a network namespace of its own, whose loopback
 * device has these addresses; prints what came of it as JSON.
 */
import { cidOf, type PeerId } from '@murmuration/base';
import { createNetwork, type Network } from '@murmuration/network';
import { seedOf, until } from '../peers.ts';

export const hosts = ['45.33.1.1', '45.33.1.2', '45.33.1.3'] as const;
/** Where A says that it is reached, as behind a router that forwards a port. */
export const forwarded = '/ip4/45.33.1.9/tcp/80';

export interface Outcome {
  readonly announced: readonly string[];
  readonly afterFirstLeft: readonly number[];
  readonly remembered: readonly string[];
}

function start(index: number, bootstrap: readonly string[]): Promise<Network> {
  return createNetwork(
    {
      runId: cidOf(Uint8Array.of(1), 'dag-cbor'),
      seed: seedOf(index + 1),
      listen: [`/ip4/${hosts[index]}/tcp/4150`],
      announce: index === 0 ? [forwarded] : [],
      bootstrap,
      mdns: false,
    },
    { blobs: { openBlob: async () => undefined }, ledger: { entries: () => [] }, onMessage: () => 'accept' },
  );
}

if (process.argv[2] === 'run') {
  const first = await start(0, []);
  const link = [`/ip4/${hosts[0]}/tcp/4150/p2p/${first.peer}`];
  const [second, third] = [await start(1, link), await start(2, link)];
  const sees = (network: Network, peer: PeerId): boolean => network.connected().includes(peer);
  await until('all three are connected', () =>
    [second, third].every((network) => network.connected().length === 2),
  );
  const announced = first.addresses();
  await first.stop();
  await until('the first one is gone', () => !sees(second, first.peer) && !sees(third, first.peer));
  const outcome: Outcome = {
    announced,
    afterFirstLeft: [second, third].map((network) => network.connected().length),
    remembered: third.knownAddresses(),
  };
  console.log(JSON.stringify(outcome));
  process.exit(0);
}
