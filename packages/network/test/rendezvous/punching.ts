import type { TestContext } from 'node:test';
import HyperDht from 'hyperdht';
import { Puncher } from '../../src/rendezvous/puncher.ts';
import { startRogue } from '../peers.ts';

const pairOf = (name: string) => HyperDht.keyPair(Buffer.alloc(32, name.slice(-32)));
export const keyOf = (peer: string) => pairOf(peer).publicKey.toString('hex');

/** A bare node that listens in a DHT. `accept` may be replaced. */
export async function startPuncher(t: TestContext, number: number, dht: HyperDht, init = {}) {
  const { node, peer } = await startRogue(t, number, [], {}, init);
  const crowd = { isSettled: false, peerCount: () => 0 };
  const puncher = new Puncher({ node, crowd, dht, pass: pairOf('pass'), signal: t.signal, keyOf, ...init });
  const started = { node, dht, puncher, key: keyOf(peer), accept: puncher.accept };
  await dht.fullyBootstrapped();
  await dht.createServer({}, (socket) => started.accept(socket)).listen(pairOf(peer));
  return started;
}
