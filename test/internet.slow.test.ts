import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { Internet } from './harness/internet/internet.ts';
import { Peers } from './harness/internet/peers.ts';
import { whyNoNamespaces } from './harness/lan/lan.ts';

const reason = whyNoNamespaces();
if (reason) console.log(`skipping peers on a small internet: ${reason}`);

const line = { delayMs: 10, upBitsPerSecond: 20e6, downBitsPerSecond: 50e6 };
const port = 4150;

describe('two institutions and two homes on a small internet', { skip: reason ?? false }, () => {
  const directory = mkdtempSync(join(tmpdir(), 'murmuration-internet-'));
  let internet: Internet;
  let peers: Peers | undefined;

  before(async () => {
    internet = await Internet.create({
      routers: [
        { name: 'house', ipv4: '81.2.3.4', line },
        { name: 'flat', ipv4: '82.2.3.4', line },
      ],
      hosts: [
        { name: 'university', ipv4: '45.33.1.1', line },
        { name: 'hospital', ipv4: '130.60.1.1', line },
        { name: 'desktop', behind: 'house' },
        { name: 'laptop', behind: 'flat' },
      ],
    });
  });
  after(async () => {
    await peers?.stop();
    await internet?.remove();
    peers?.remove();
    const left = execFileSync('ip', ['netns', 'list'], { encoding: 'utf8', stdio: 'pipe' });
    assert.doesNotMatch(left, new RegExp(`^mi${process.pid}-`, 'm'));
  });

  test('go on with equal roots when the institution in the link leaves', { timeout: 240_000 }, async () => {
    const listen = ['--listen', `/ip4/0.0.0.0/tcp/${port}`];
    const all = ['university', 'hospital', 'desktop', 'laptop'];
    const others = all.slice(1);
    peers = await Peers.create({
      directory,
      internet,
      founders: [
        { host: 'university', options: listen },
        { host: 'hospital', options: listen },
        { host: 'desktop' },
        { host: 'laptop' },
      ],
      rounds: { steps: 2, graceMs: 1_000, viewTimeoutMs: 3_000, snapshotEvery: 8 },
    });
    const team = peers;
    await team.start([`/ip4/45.33.1.1/tcp/${port}`]);
    const reach = async (hosts: readonly string[], round: number): Promise<void> => {
      const isDone = (): boolean => hosts.every((host) => team.roundOf(host) >= round);
      const isReached = await team.until(isDone, 90_000);
      assert.ok(isReached, `no round ${round}: ${hosts.map((host) => `${host} ${team.roundOf(host)}`)}`);
    };
    await reach(all, 2);
    const met = (): boolean =>
      others.slice(1).every((host) => team.areConnected('hospital', host)) && team.groups().length === 1;
    assert.ok(await team.until(met, 30_000), `they did not meet: ${JSON.stringify(team.groups())}`);
    assert.equal(team.areConnected('desktop', 'laptop'), false, 'a router let in what nobody asked for');

    await team.kill('university');
    const left = team.newest();
    await reach(others, left + 3);
    assert.deepEqual(team.groups()[0]?.sort(), [...others].sort());
    assert.ok(
      team.equalRounds(others) >= left + 2,
      `${team.equalRounds(others)} equal rounds of ${left + 3}`,
    );
  });
});
