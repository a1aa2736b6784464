import assert from 'node:assert/strict';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { type TestContext, test } from 'node:test';
import { isOnBattery, thisSystem } from '@murmuration/system';
import { temporaryFolder } from '../../../test/temporary-folder.ts';
import { until } from '../../../test/until.ts';
import { runMurmur, startMurmur } from './murmur-process.ts';

const options = { timeout: 300_000, skip: process.platform !== 'linux' };
const sizes = '--rounds 100000 --steps 20 --batch 2 --context 32 --width 32 --layers 1 --heads 2'.split(' ');

async function createRun(t: TestContext) {
  const kills: (() => void)[] = [];
  t.after(() => kills.map((kill) => kill()));
  const folder = temporaryFolder(t);
  const [text, store] = [join(folder, 'text.txt'), join(folder, 'founder')];
  writeFileSync(text, Array.from({ length: 200 }, (_, line) => `line ${line} of a text`).join('\n'));
  const { link } = JSON.parse((await runMurmur('init', '--store', store, ...sizes, '--json')).stdout);
  const here = ['--data', text, '--listen', '/ip4/127.0.0.1/tcp/0', '--no-mdns', '--threads', '1', '--json'];
  function start(...words: string[]) {
    const child = startMurmur([...words, ...here]);
    kills.push(() => child.kill('SIGKILL'));
    const events: { kind: string; round: number; peer: string; addresses: string[]; authors: string[] }[] =
      [];
    createInterface({ input: child.stdout as NodeJS.ReadableStream }).on('line', (line) =>
      events.push(JSON.parse(line)),
    );
    return { pid: child.pid as number, all: (kind: string) => events.filter((event) => event.kind === kind) };
  }
  return { folder, store, link, start };
}

test(
  'a peer that is suspended until the other drops it contributes again, with the same engine',
  options,
  async (t) => {
    const { folder, store, link, start } = await createRun(t);
    const founder = start('start', '--store', store);
    await until('the founder listens', () => founder.all('listening').length > 0);
    const address = founder.all('listening')[0]?.addresses[0];
    const sleeper = start('join', `${link}&peer=${address}`, '--store', join(folder, 'sleeper'));
    const contributesAfter = (last: number): boolean =>
      sleeper.all('certified').some(({ round, authors }) => round > last && authors.length > 1);
    await until('both contribute', () => contributesAfter(0));
    const pids = [sleeper.pid, ...thisSystem.childrenOf(sleeper.pid)];
    for (const pid of pids) process.kill(pid, 'SIGSTOP');
    try {
      await until('the founder drops the sleeper', () => founder.all('disconnected').length > 0);
    } finally {
      for (const pid of pids) process.kill(pid, 'SIGCONT');
    }
    const last = founder.all('certified').at(-1)?.round as number;
    await until('both contribute again', () => contributesAfter(last + 2));
    assert.deepEqual([...sleeper.all('engine-restarted'), ...sleeper.all('diverged')], []);
  },
);

test('a peer prevents idle sleep while it trains, but not when paused or killed', options, async (t) => {
  if (isOnBattery()) return t.skip('needs mains power');
  const { folder, store, start } = await createRun(t);
  const lock = join(folder, 'inhibited');
  const inhibitor = `#!/bin/sh\necho "$1" > '${lock}'; shift 3; "$@"; rm '${lock}'`;
  writeFileSync(join(folder, 'systemd-inhibit'), inhibitor, { mode: 0o755 });
  const { PATH } = process.env;
  process.env.PATH = `${folder}:${PATH}`;
  const { pid } = start('start', '--store', store);
  process.env.PATH = PATH;
  const isHeld = (): boolean => existsSync(lock) && readFileSync(lock, 'utf8') === '--what=idle\n';
  await until('sleep is prevented', isHeld);
  await runMurmur('pause', '--store', store);
  await until('the pause allows sleep', () => !existsSync(lock));
  await runMurmur('resume', '--store', store);
  await until('sleep is prevented again', isHeld);
  process.kill(pid, 'SIGKILL');
  await until('the kill allows sleep', () => !existsSync(lock));
});
