/** Runs in a namespace of its own, with a DHT on loopback. The kernel first denies a node its UDP socket, and later mutes it. */
import { execFileSync } from 'node:child_process';
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { startPeer, until } from '../peers.ts';
import { startLocalDht } from './local-dht.ts';

const allowPorts = (range: string) => writeFileSync('/proc/sys/net/ipv4/ip_local_port_range', range);

if (process.argv[2] === 'run') {
  const testnet = await startLocalDht();
  const { port } = testnet;
  process.env.MURMUR_RENDEZVOUS = `127.0.0.1:${port}`;
  const now = performance.now.bind(performance);
  performance.now = () => 10 * now();
  await once(createSocket('udp4').bind(20_000).unref(), 'listening');
  allowPorts('20000 20000');
  const { network } = await startPeer({ after: () => undefined }, 1, {
    bootstrap: [`/ip4/127.0.0.1/udp/${port}`],
    rendezvous: true,
  });
  const seen: string[] = [];
  const reports = async (isolation: string) => {
    await until(`${isolation} follows ${seen}`, () => network.surroundings().isolation === isolation);
    seen.push(isolation);
  };
  await reports('dht-unreachable');
  allowPorts('21000 21999');
  await reports('nobody-online');
  allowPorts('22000 22999');
  const listed = execFileSync('ss', ['-Huan', 'sport >= :21000 and sport <= :21999'], { encoding: 'utf8' });
  if (!listed) throw new Error('the node has no socket to mute');
  execFileSync('nft', [
    'table ip t { chain c { type filter hook input priority 0; udp dport 21000-21999 drop; }; }',
  ]);
  await reports('dht-unreachable');
  await reports('nobody-online');
  await network.stop();
  await testnet.destroy();
  process.once('beforeExit', () => console.log(JSON.stringify({ seen })));
}
