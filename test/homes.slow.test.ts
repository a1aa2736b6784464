import assert from 'node:assert/strict';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { murmur } from '../packages/cli/test/murmur-process.ts';
import type { Friend } from '../scripts/bench/friend.ts';
import { equalRoots, packetsWhenOff, reconnect, throughObserver } from '../scripts/bench/homes/connecting.ts';
import { idleRun, linkOf, onText, secondsUntil, Trial } from '../scripts/bench/homes/trial.ts';
import { shell, whyNoHomes } from './harness/homes/homes.ts';
import { writeTinyChatModel } from './tiny-chat-model.ts';

const skip = whyNoHomes();

const inHomes = (name: string, play: (trial: Trial) => Promise<unknown>) =>
  test(name, { skip, timeout: 300_000 }, async ({ signal }) => {
    // A timeout must end the peers.
    await new Trial([process.execPath, murmur]).run((trial) =>
      Promise.race([play(trial), once(signal, 'abort')]),
    );
  });

async function says(peer: Friend, pattern: RegExp) {
  await secondsUntil(() => pattern.test(peer.outputSoFar), 90);
  assert.match(peer.output, pattern);
}

const doctor = async (peer: Friend) =>
  (await peer.run(['doctor']).catch(({ stdout }) => stdout)).replace(/\s+/g, ' ');

inHomes('a link works while any peer is online, also for commands that only visit', async (trial) => {
  const { homes } = trial;
  const founder = trial.start(await homes.home(), 'founder', idleRun);
  const link = await linkOf(founder);
  const friend = trial.start(await homes.home(), 'friend', ['join', link, ...onText]);
  await says(friend, /running on cpu/);
  for (const peer of [founder, friend]) {
    assert.match(peer.output, /see your IP address; --no-rendezvous/);
    assert.doesNotMatch(peer.output, /warning|is reachable|local network only/);
  }
  await founder.stop();
  assert.match(await founder.run(['sent']), /HyperDHT/);
  const late = trial.person(await homes.home(), 'late');
  assert.match(await late.run(['doctor', '--link', link]), /connected to 1 peer/);
  await late.run(['verify', '--from', link]);
  late.start(['join', link, ...onText]);
  await says(late, /running on cpu/);
});

inHomes('two symmetric NATs train through a third peer', async (trial) => assert.ok(await equalRoots(trial)));

inHomes('a late friend contributes through an observer', async (trial) =>
  assert.ok(Number.isFinite(await throughObserver(trial))),
);

inHomes('it does so too if the observer has little bandwidth', async (trial) =>
  assert.ok(Number.isFinite(await throughObserver(trial, ['--up', '100kB/s']))),
);

inHomes('peers meet again at new addresses', async (trial) =>
  assert.ok(Object.values(await reconnect(trial)).every(Number.isFinite)),
);

inHomes('no UDP packet leaves without consent', async (trial) =>
  assert.equal(await packetsWhenOff(trial), 0),
);

inHomes('whoever cannot connect reads the cause', async (trial) => {
  const { homes } = trial;
  const founder = trial.start(await homes.home('random'), 'founder', idleRun);
  const words = ['join', await linkOf(founder), ...onText];
  const causes = [
    [founder, /is behind symmetric NAT/],
    [trial.start(await homes.home('random'), 'random', words), /is behind symmetric NAT/],
    [trial.start(await homes.home('no-udp'), 'no-udp', words), /blocks UDP/],
    [trial.start(await homes.home(), 'off', [...words, '--no-mdns']), /rendezvous, which is off here/],
  ] as const;
  for (const [peer, cause] of causes) await says(peer, cause);
  for (const [peer, cause] of causes) assert.match(await doctor(peer), cause);
});

inHomes('a waiting observer keeps its role', async (trial) => {
  const link = await linkOf(
    trial.start(await trial.homes.home(), 'founder', [...idleRun, '--no-rendezvous']),
  );
  const machine = await trial.homes.publicMachine('45.33.1.1');
  for (const words of [['join', link, '--observer'], ['start']]) {
    const observer = trial.start(machine, 'observer', words);
    await says(observer, /only private addresses.*ask the founder/s);
    await observer.stop('SIGKILL');
  }
});

inHomes('a peer is the only bootstrap node of another run', async (trial) => {
  const { homes } = trial;
  const noDefault = ['MURMUR_RENDEZVOUS=127.0.0.1:9'];
  const founder = trial.start(
    await homes.home(),
    'founder',
    [...idleRun, '--rendezvous-node', '45.33.1.1:5000'],
    noDefault,
  );
  const friend = trial.start(
    await homes.home(),
    'friend',
    ['join', await linkOf(founder), ...onText],
    noDefault,
  );
  await says(friend, /no DHT node answers/);
  trial.start(
    await homes.publicMachine('45.33.1.1'),
    'node',
    [...idleRun, '--rendezvous-serve', '45.33.1.1:5000'],
    noDefault,
  );
  await says(friend, /running on cpu/);
});

inHomes(
  'two laptops behind one router meet without mDNS, though the public addresses are dead',
  async (trial) => {
    const home = await trial.homes.home();
    shell(home, 'ip address add 2a01:4f8::10/64 dev eth0 nodad');
    const founder = trial.start(home, 'founder', [
      ...idleRun,
      '--no-mdns',
      '--announce',
      `/ip4/${home.host}/tcp/4150`,
    ]);
    await says(founder, /No peer has connected to this link's public address/);
    const laptop = await trial.homes.laptop(home.router, '192.168.1.11');
    await says(
      trial.start(laptop, 'friend', ['join', await linkOf(founder), ...onText, '--no-mdns']),
      /running on cpu/,
    );
  },
);

inHomes('TCP works where the native modules do not load', async (trial) => {
  const hook = join(trial.folder, 'without-udx.cjs');
  writeFileSync(
    hook,
    `const { dlopen } = process; process.dlopen = (module, path) => dlopen(module, path.replace(/udx-native.node$/, 'missing'));`,
  );
  const home = await trial.homes.home();
  const founder = trial.start(home, 'founder', idleRun, [`NODE_OPTIONS=--require=${hook}`]);
  await says(founder, /udx-native and sodium-native, which do not load/);
  assert.match(founder.output, /local network only/);
  const laptop = await trial.homes.laptop(home.router, '192.168.1.11');
  await says(
    trial.start(laptop, 'friend', ['join', await linkOf(founder), ...onText, '--no-mdns']),
    /running on cpu/,
  );
});

inHomes("a model's link leads to its keepers, and a later part is found too", async (trial) => {
  const { homes } = trial;
  await writeTinyChatModel(join(trial.folder, 'model'), 'The square of is .');
  const found = async (from: string, name: string) =>
    trial.start(await homes.home(), name, [
      'part',
      'found',
      from,
      '--name',
      name,
      ...onText,
      '--rounds',
      '2',
    ]);
  const first = await found('../model', 'one');
  const link = await linkOf(first);
  const second = await found(link, 'two');
  await says(second, /the run is over/);
  await first.stop();
  await second.run(['part', 'offer']);
  assert.match(await trial.person(await homes.home(), 'visitor').run(['part', 'list', link]), /\btwo\b/);
});
