/**
 * One node of the network layer in a process of its own, for a host of the small internet: prints its state as JSON
 * every half a second, and publishes a message as often. Arguments: a number that makes its key, and its options as
 * JSON.
 */
import { cidOf, type PeerId } from '@murmuration/base';
import { createNetwork, everywhere, type NetworkInit, type Surroundings } from '@murmuration/network';

export interface NodeState {
  readonly peer: PeerId;
  readonly addresses: readonly string[];
  readonly connected: readonly PeerId[];
  readonly known: readonly string[];
  readonly surroundings: Surroundings;
  /** How often the node got SIGUSR2: messages from before then no longer count as heard. */
  readonly era: number;
  /** Authors of the messages of the last five seconds. */
  readonly heard: readonly PeerId[];
  readonly dials: readonly string[];
}

const everyMs = 500;
const heardMs = 5_000;

async function run(number: number, options: Partial<NetworkInit>): Promise<void> {
  const heard = new Map<PeerId, number>();
  const dials: string[] = [];
  let era = 0;
  process.on('SIGUSR2', () => {
    era += 1;
    heard.clear();
  });
  const network = await createNetwork(
    {
      runId: cidOf(Uint8Array.of(7), 'dag-cbor'),
      seed: new Uint8Array(32).fill(number),
      listen: everywhere(4150),
      bootstrap: [],
      mdns: false,
      ...options,
    },
    {
      blobs: { openBlob: async () => undefined },
      ledger: { entries: () => [] },
      onMessage: (from, bytes) => {
        if (bytes[3] === era) heard.set(from, performance.now());
        return 'accept';
      },
      onDial: ({ address, outcome }) => dials.push(`${address} ${outcome}`),
    },
  );
  let counter = 0;
  setInterval(() => {
    const now = performance.now();
    counter += 1;
    void network.publish(Uint8Array.of(number, counter & 255, counter >> 8, era)).catch(() => undefined);
    const state: NodeState = {
      peer: network.peer,
      addresses: network.addresses(),
      connected: network.connected(),
      known: network.knownAddresses(),
      surroundings: network.surroundings(),
      era,
      heard: [...heard].filter(([, atMs]) => now - atMs < heardMs).map(([peer]) => peer),
      dials: dials.slice(-20),
    };
    console.log(JSON.stringify(state));
  }, everyMs);
  process.once('SIGTERM', () => void network.stop().then(() => process.exit(0)));
}

const [, , number, options] = process.argv;
if (number !== undefined) await run(Number(number), JSON.parse(options ?? '{}') as Partial<NetworkInit>);
