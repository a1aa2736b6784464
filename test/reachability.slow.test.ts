import assert from 'node:assert/strict';
import { type ChildProcess, spawn } from 'node:child_process';
import { after, before, describe, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import type { NetworkInit } from '@murmuration/network';
import { Internet } from './harness/internet/internet.ts';
import type { NodeState } from './harness/internet/node.ts';
import { whyNoNamespaces } from './harness/lan/lan.ts';
import { until as untilSo } from './until.ts';

const reason = whyNoNamespaces();
if (reason) console.log(`skipping nodes on a small internet: ${reason}`);

const line = { delayMs: 10, upBitsPerSecond: 20e6, downBitsPerSecond: 50e6 };
const script = fileURLToPath(new URL('harness/internet/node.ts', import.meta.url));
const hosts = ['university', 'hospital', 'ipv6', 'mapped', 'home', 'container'] as const;
type Host = (typeof hosts)[number];
/** After this long the others have closed their connections to whoever does not answer. */
const sleepMs = 40_000;

describe('nodes on a small internet', { skip: reason ?? false, concurrency: false }, () => {
  const states = new Map<Host, NodeState>();
  const processes: ChildProcess[] = [];
  let internet: Internet;

  const start = (host: Host, options: Partial<NetworkInit>): void => {
    const [command = '', ...before] = internet.launcher(host);
    const node = [process.execPath, '--conditions=murmuration-source', script];
    const child = spawn(
      command,
      [...before, ...node, `${hosts.indexOf(host) + 1}`, JSON.stringify(options)],
      {
        stdio: ['ignore', 'pipe', 'inherit'],
      },
    );
    let text = '';
    child.stdout.on('data', (bytes) => {
      const lines = (text + bytes).split('\n');
      text = lines.pop() ?? '';
      const newest = lines.at(-1);
      if (newest) states.set(host, JSON.parse(newest) as NodeState);
    });
    processes.push(child);
  };
  const until = (what: string, isSo: () => boolean): Promise<void> =>
    untilSo(() => `${what}: ${JSON.stringify([...states])}`, isSo);
  const stateOf = (host: Host): NodeState => states.get(host) as NodeState;
  const hears = (host: Host, other: Host): boolean => stateOf(host).heard.includes(stateOf(other).peer);
  const allHearAll = (): boolean =>
    states.size === hosts.length &&
    hosts.every((host) => hosts.every((other) => other === host || hears(host, other)));
  const tells = (host: Host, address: string): boolean =>
    stateOf('university').known.some((known) => known === `${address}/p2p/${stateOf(host).peer}`);

  before(async () => {
    internet = await Internet.create({
      routers: [
        { name: 'house', ipv4: '81.2.3.4', line, mapsPorts: true },
        { name: 'flat', ipv4: '82.2.3.4', line },
        { name: 'hotspot', ipv4: '84.2.3.4', line },
        {
          name: 'server',
          ipv4: '46.1.1.1',
          line,
          forwards: [{ port: 80, host: 'container', hostPort: 4150 }],
        },
      ],
      hosts: [
        { name: 'university', ipv4: '45.33.1.1', ipv6: '2600:1::1', line },
        { name: 'hospital', ipv4: '130.60.1.1', line },
        { name: 'ipv6', ipv6: '2600:2::1', line },
        { name: 'mapped', behind: 'house' },
        { name: 'home', behind: 'flat' },
        { name: 'container', behind: 'server' },
      ],
    });
    start('university', {});
    await until('the university listens', () => states.has('university'));
    const id = stateOf('university').peer;
    const bootstrap = [`/ip4/45.33.1.1/tcp/4150/p2p/${id}`];
    start('hospital', { bootstrap });
    start('ipv6', { bootstrap: [`/ip6/2600:1::1/tcp/4150/p2p/${id}`] });
    start('mapped', { bootstrap, mapPort: true });
    start('home', { bootstrap, mapPort: true });
    start('container', { bootstrap, announce: ['/ip4/46.1.1.1/tcp/80'] });
  });
  after(async () => {
    for (const child of processes) child.kill();
    await internet?.remove();
  });

  test('hear each other, whoever can dial whom', async () => {
    await until('all hear all', allHearAll);
  });

  test('learn from others whether and where they can be reached', async () => {
    const reachable = (host: Host): boolean | undefined => stateOf(host).surroundings.reachable;
    await until('all know', () => hosts.every((host) => reachable(host) !== undefined));
    assert.deepEqual(
      hosts.filter((host) => !reachable(host)),
      ['home'],
    );
    const isReachedAt = (host: Host, address: string): boolean =>
      stateOf(host).surroundings.tried.some((one) => one.address === address && one.outcome === 'connected');
    await until('others reach the port that the router opened', () =>
      isReachedAt('mapped', '/ip4/81.2.3.4/tcp/4150'),
    );
    await until('others reach the container', () => isReachedAt('container', '/ip4/46.1.1.1/tcp/80'));
  });

  test('tell strangers public addresses only, and dial no private ones', async () => {
    await until('the addresses are known', () => tells('mapped', '/ip4/81.2.3.4/tcp/4150'));
    await until('the container is known', () => tells('container', '/ip4/46.1.1.1/tcp/80'));
    const known = hosts.flatMap((host) => stateOf(host).known);
    assert.deepEqual(
      known.filter((address) => /\/ip4\/(127|192\.168)\./.test(address)),
      [],
    );
    assert.equal((await internet.count()).toPrivate, 0);
  });

  test('come back by themselves when the provider gives their home another address', async () => {
    await internet.readdress('house', '81.2.9.9');
    await until('the new address is known', () => tells('mapped', '/ip4/81.2.9.9/tcp/4150'));
    await until('all hear all', allHearAll);
  });

  test('come back by themselves on another network', async () => {
    await internet.move('home', 'hotspot');
    for (const child of processes) child.kill('SIGUSR2');
    await until('earlier messages are forgotten', () => hosts.every((host) => stateOf(host).era === 1));
    await until('all hear all', allHearAll);
  });

  test('come back by themselves when a cut line is mended, and after a sleep', async () => {
    const asleep = processes[hosts.indexOf('ipv6')];
    await internet.unplug('house');
    asleep?.kill('SIGSTOP');
    await until('the others miss both', () => !hears('university', 'mapped') && !hears('university', 'ipv6'));
    // biome-ignore lint/plugin: the length of the outage is the input; the test then waits for the recovery
    await sleep(sleepMs);
    await internet.plug('house');
    asleep?.kill('SIGCONT');
    await until('all hear all', allHearAll);
  });
});
