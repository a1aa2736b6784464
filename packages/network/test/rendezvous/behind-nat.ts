/** Runs in a home. `listen`: two nodes that wait. `dial`: connects to both, and prints what it has reported meanwhile. */
import { createServer } from 'node:net';
import { peerIdFromPrivateKey } from '@libp2p/peer-id';
import HyperDht from 'hyperdht';
import { nodeKey } from '../../src/node/node-key.ts';
import { seedOf, until } from '../peers.ts';
import { keyOf, startPuncher } from './punching.ts';

const [role, bootstrap, readyPort] = process.argv.slice(2);
const forever = { after: () => undefined, signal: new AbortController().signal };
const start = (number: number) =>
  startPuncher(forever, number, new HyperDht({ bootstrap: [bootstrap], ephemeral: true }));

if (role === 'listen') {
  await Promise.all([1, 2].map(start));
  createServer().listen(Number(readyPort));
} else if (role === 'dial') {
  const { node, dht, puncher } = await start(3);
  const keys = new Set<string>();
  for (const number of [1, 2]) keys.add(keyOf(String(peerIdFromPrivateKey(await nodeKey(seedOf(number))))));
  const obstacles = new Set();
  const connect = dht.connect.bind(dht);
  let dials = 0;
  dht.connect = (...given) => {
    dials++;
    return connect(...given);
  };
  await until('both are connected', () => {
    puncher.dialAll(keys);
    obstacles.add(puncher.obstacle);
    return node.getPeers().length === 2;
  });
  console.log(JSON.stringify({ obstacles: [...obstacles], dials, punches: dht.stats.punches.random }));
  process.exit();
}
