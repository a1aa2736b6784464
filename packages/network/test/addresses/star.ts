/**
 * One node with a public address, and many that have only private ones, as behind routers: each is connected to the
 * public one alone. For a network namespace of its own; prints which share of the messages arrived.
 */
import { cidOf } from '@murmuration/base';
import { createNetwork, type Network } from '@murmuration/network';
import { seedOf, until } from '../peers.ts';

export const hub = '45.33.1.1';
export const leaves = 24;
export const leafHost = (index: number): string => `10.7.${index}.1`;

export interface Outcome {
  readonly arrived: number;
  /** The most connections that one of the leaves has. */
  readonly connectionsOfLeaves: number;
}

const messages = 20;
const betweenMs = 150;

const start = (index: number, host: string, bootstrap: string[], onMessage: () => void): Promise<Network> =>
  createNetwork(
    {
      runId: cidOf(Uint8Array.of(1), 'dag-cbor'),
      seed: seedOf(index + 1),
      listen: [`/ip4/${host}/tcp/4150`],
      bootstrap,
      mdns: false,
    },
    {
      blobs: { openBlob: async () => undefined },
      ledger: { entries: () => [] },
      onMessage: () => {
        onMessage();
        return 'accept';
      },
    },
  );

if (process.argv[2] === 'run') {
  let arrived = 0;
  const count = (): void => {
    arrived += 1;
  };
  const first = await start(0, hub, [], () => undefined);
  const link = [`/ip4/${hub}/tcp/4150/p2p/${first.peer}`];
  const others: Network[] = [];
  for (let index = 1; index <= leaves; index++)
    others.push(await start(index, leafHost(index), link, index === 1 ? () => undefined : count));
  await until('all are connected', () => first.connected().length === leaves);
  await new Promise((resolve) => setTimeout(resolve, 5_000));
  for (let number = 0; number < messages; number++) {
    await others[0]?.publish(Uint8Array.of(number, 1));
    await new Promise((resolve) => setTimeout(resolve, betweenMs));
  }
  const expected = messages * (leaves - 1);
  await until('all messages arrived', () => arrived === expected).catch(() => undefined);
  const outcome: Outcome = {
    arrived: arrived / expected,
    connectionsOfLeaves: Math.max(...others.map((network) => network.connected().length)),
  };
  console.log(JSON.stringify(outcome));
  process.exit(0);
}
