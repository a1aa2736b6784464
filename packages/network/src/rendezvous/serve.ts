/** Bootstrap nodes on this machine, for a DHT that depends on nobody else. */
import { lookup } from 'node:dns/promises';
import type HyperDht from 'hyperdht';
import { servedRendezvousNodes } from '../defaults.ts';
import { NetworkError, reasonOf } from '../errors.ts';

/** `address` is the public `HOST:PORT` of the first node, and the others take the next ports. Throws `NetworkError` `bad-address`. */
export async function serveRendezvous(
  address: string,
  bootstrap: readonly string[],
): Promise<readonly HyperDht[]> {
  const [name = '', first] = address.split(':');
  const nodes: HyperDht[] = [];
  try {
    if (Number(first) + servedRendezvousNodes > 65_536) throw new RangeError('ports end at 65535');
    const { default: library } = await import('hyperdht');
    const { address: host } = await lookup(name, { family: 4 });
    while (nodes.length < servedRendezvousNodes) {
      const others = nodes.length > 0 ? bootstrap : bootstrap.filter((each) => each !== address);
      nodes.push(library.bootstrapper(Number(first) + nodes.length, host, { bootstrap: others }));
      await nodes.at(-1)?.fullyBootstrapped();
    }
    return nodes;
  } catch (cause) {
    await Promise.allSettled(nodes.map((node) => node.destroy({ force: true })));
    throw new NetworkError(
      `Cannot serve as a bootstrap node at ${address}: ${reasonOf(cause)}. Pass this machine's public address, and the first of ${servedRendezvousNodes} free UDP ports.`,
      { code: 'bad-address', address },
      { cause },
    );
  }
}
