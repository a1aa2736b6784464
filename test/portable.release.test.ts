/** The portable archives: a friend joins a founder on this machine's system. `MURMURATION_ARCHIVES` names a folder of built ones. */
import assert from 'node:assert/strict';
import {
  existsSync,
  globSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  realpathSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { nativePackages } from '../scripts/locked-versions.ts';
import { buildArchive } from '../scripts/portable/archive.ts';
import { archiveNameOf } from '../scripts/portable/systems.ts';
import { createUserWithPackage } from './installed/installation.ts';
import { createLaptop, ownSystem } from './portable/laptop.ts';
import { rows } from './portable.release.rows.ts';
import { rowsOf } from './rows.ts';
import { writeTinyChatModel } from './tiny-chat-model.ts';
import { until } from './until.ts';

const lines = (lineAt) => Array.from({ length: 200 }, (_, at) => lineAt(at)).join('\r\n\r\n');
const boats = lines((at) => `Boat ${at * 37} lies at jetty ${(at * at) % 91}.`);
const cabins = lines((at) => `Cabin ${at * 53} has ${(at * at) % 17} windows.`);
const local = '--no-mdns --threads 1 --listen /ip4/127.0.0.1/tcp/0'.split(' ');
const store = ['--store', '~/my rün'];
/** Opens files without sharing them (libuv's UV_FS_O_EXLOCK), as a backup program does. */
const holding = `const fs = require('node:fs');
const paths = new Set(process.argv.slice(2));
setInterval(() => {
  for (const path of paths) fs.open(path, 0x10000000, (error) => error || paths.delete(path));
  if (paths.size === 0) console.log('holding');
  if (fs.existsSync('release')) process.exit();
}, 50);`;

async function hold(laptop, ...paths) {
  const signal = join(laptop.home, 'release');
  rmSync(signal, { force: true });
  const holder = laptop.node(holding, ...paths);
  await holder.prints(/holding/);
  return () => {
    writeFileSync(signal, '');
    return holder.succeeds();
  };
}

/** On Linux, where Wine's processes are listed, too. */
const processesIn = (home: string): string[] =>
  globSync('/proc/[0-9]*').filter((each) => {
    try {
      return readFileSync(`${each}/cmdline`, 'utf8')
        .replaceAll('\\', '/')
        .includes(`${home}/murmuration/lib`);
    } catch {
      return false;
    }
  });

async function archivesOf(system: string, scratch: string) {
  const built = process.env.MURMURATION_ARCHIVES;
  if (built) return [ownSystem, system].map((name) => resolve(built, archiveNameOf(name)));
  const { tarball } = await createUserWithPackage(scratch);
  return [ownSystem, system].map((name) => buildArchive(name, tarball, scratch));
}

for (const system of rowsOf(import.meta.url, rows))
  describe(`the archive for ${system}`, () => {
    /** qemu takes minutes for each start. */
    const isSlow = system === 'linux-arm64';
    const rounds = isSlow ? 12 : 80;
    const scratch = realpathSync.native(mkdtempSync(join(tmpdir(), 'murmuration-laptops-')));
    let founder: ReturnType<typeof createLaptop>;
    let friend: typeof founder;

    before(async () => {
      const [own, other] = await archivesOf(system, scratch);
      founder = createLaptop(ownSystem, own, join(scratch, 'Föunder 一'));
      friend = createLaptop(system, other, join(scratch, 'Üser 用户'));
      await writeTinyChatModel(join(founder.home, 'model'), boats + cabins, { width: 32, layers: 1 });
      writeFileSync(join(founder.home, 'cabins.txt'), cabins);
      mkdirSync(join(friend.home, 'my nötes'));
      writeFileSync(join(friend.home, 'my nötes/böats.txt'), boats);
    });

    after(async () => {
      for (const laptop of [friend, founder]) await laptop?.switchOff();
      rmSync(scratch, { recursive: true, force: true, maxRetries: 20 });
    });

    let founding: ReturnType<typeof founder.start>;
    let peer: typeof founding;
    const statusOf = async (laptop) => JSON.parse(await laptop.run('status', '--json', ...store));
    /** While the founder is paused, only the friend's deltas make rounds. */
    async function friendTrains() {
      const { round } = await statusOf(founder);
      await until(peer.output, async () => (await statusOf(founder)).round > round + 1, 600_000);
    }

    test('joins, and contributes to a round', async () => {
      const recipe =
        `--replay 0 --context 32 --batch 1 --rounds ${rounds} --min-peers 2 --no-until-end`.split(' ');
      founding = founder.start('train', '~/model', '--data', 'cabins.txt', ...recipe, ...store, ...local);
      const link = await founding.prints(/^murmur1\w+$/m);
      peer = friend.start('join', link, '--data', '~/my nötes', ...store, ...local);
      await founding.prints(/certified, with contributions from 2 peers/);
      await founder.run('pause', ...store);
      await peer.prints(/dashboard: \..murmuration.murmur page/);
      assert.doesNotMatch(peer.output(), /does not pause on battery|Exception|\.cc\b/);
      assert.ok(!existsSync(join(friend.home, '~')));
    });

    if (!isSlow)
      test('resumes after a kill and an update', async () => {
        await peer.kill();
        friend.unpack();
        peer = friend.start('start', ...store, ...local);
        await peer.prints(/running on/);
        await friendTrains();
      });

    if (system === 'windows-x64')
      test('waits for files that another program holds', async () => {
        const release = await hold(friend, ...[0, 1].map((slot) => `my rün/engine/last-delta-${slot}`));
        await peer.prints(/paused.*last-delta/);
        await release();
        await friendTrains();
      });

    if (!isSlow)
      test('saves a checkpoint when another process stops it', async () => {
        const cwd = join(friend.home, 'my rün/engine');
        const checkpoints = () =>
          globSync('checkpoint-*', { cwd }).map((name) => readFileSync(join(cwd, name)));
        const before = checkpoints();
        await friend.node("import('murmuration-peer/run').then((run) => run.stopPeer('my rün'));").succeeds();
        await peer.succeeds();
        assert.notDeepEqual(checkpoints(), before);
        assert.doesNotMatch(peer.output(), /the run is over/);
        peer = friend.start('start', ...store, ...local);
        await peer.prints(/running on/);
      });

    test('reaches the founder’s state root', async () => {
      await founder.run('resume', ...store);
      const lastRoot = new RegExp(`round ${rounds}, state root [0-9a-f]{64}`);
      assert.equal(await peer.prints(lastRoot), await founding.prints(lastRoot));
      await peer.succeeds();
    });

    test('loads its native packages', async () => {
      // Wine 8 lacks Windows 10's bcryptprimitives.dll, which libvips imports.
      const isWine = system === 'windows-x64' && system !== ownSystem;
      const names = nativePackages.filter((name) => !isWine || name !== 'sharp');
      await friend.node('for (const name of process.argv.slice(2)) require(name);', ...names).succeeds();
    });

    if (isSlow) return;

    for (const each of new Set([ownSystem, system])) {
      const laptopOf = () => (each === system ? friend : founder);

      test(`the launcher for ${each} opens one home screen, until Quit`, async (t) => {
        const { home, doubleClick, opened } = laptopOf();
        const others = processesIn(home);
        const servers = () => processesIn(home).filter((found) => !others.includes(found));
        async function launch(): Promise<URL> {
          await doubleClick().succeeds();
          const states = '{.local/state,Library/*,AppData/Local,wine/drive_c/users/*/AppData/Local}';
          const [file] = globSync(`${states}/murmuration/home/page-address`, { cwd: home });
          return new URL(readFileSync(join(home, file), 'utf8'));
        }
        const address = await launch();
        const post = (route: string): Promise<number | undefined> =>
          fetch(new URL(`/home/${route}`, address), {
            method: 'POST',
            headers: { authorization: `Bearer ${address.hash.slice(1)}`, 'content-type': 'application/json' },
            body: '{}',
          }).then(
            ({ status }) => status,
            () => undefined,
          );
        t.after(() => post('quit'));
        assert.equal(await post('runs'), 200);
        assert.equal((await launch()).href, address.href);
        if (process.platform !== 'win32') {
          await until('the browser has opened twice', () => opened().length === 2);
          const { headers } = await fetch(opened()[1], { redirect: 'manual' });
          assert.equal(new URL(headers.get('location'), address.origin).href, address.href);
        }
        if (process.platform === 'linux') assert.equal(servers().length, 1);
        assert.equal(await post('quit'), 200);
        await until('the server has exited', async () => servers().length === 0 && !(await post('runs')));
      });

      test(`the launcher for ${each} shows why it cannot start`, async () => {
        const { home, doubleClick, opened } = laptopOf();
        const isWindows = each === 'windows-x64';
        for (const [name, cause] of [
          [isWindows ? 'lib/node.exe' : 'murmur', /Cannot find the rest of Murmuration/],
          ['lib/node_modules/murmuration-peer/dist/murmur.js', /Cannot find module/],
        ] as const) {
          const path = join(home, 'murmuration', name);
          renameSync(path, `${path}.away`);
          const launcher = doubleClick();
          await assert.rejects(
            launcher.succeeds().finally(() => renameSync(`${path}.away`, path)),
            cause,
          );
          if (isWindows) assert.match(launcher.output(), /Press any key/);
          else assert.match(readFileSync(opened().at(-1), 'utf8'), cause);
        }
      });
    }

    test('chats as the founder does', async () => {
      const question = ['chat', ...store, '--threads', '1', '--temperature', '0', '--once', 'Boat 37'];
      const firstWords = async (laptop) =>
        /^(?:(?:\d+|\.|Boat|lies|at|jetty|Cabin|has|windows) ){3}/m.exec(await laptop.run(...question))[0];
      assert.equal(await firstWords(friend), await firstWords(founder));
    });

    test('keeps backups and exports out of the folder that an update replaces', async () => {
      for (const command of ['backup', 'export'])
        await assert.rejects(founder.run(command, 'murmuration/mine', ...store), /an update would delete it/);
    });

    test('exports the founder’s bytes from a restored backup', async () => {
      await friend.run('backup', 'bäck up.murmur', ...store);
      await friend.run('restore', 'bäck up.murmur', '--store', 'rëstored');
      await friend.run('export', '~/mödel', '--store', 'rëstored');
      await founder.run('export', '~/mödel', ...store);
      const [ours, theirs] = [friend, founder].map(({ home }) =>
        readFileSync(join(home, 'mödel/model.safetensors')),
      );
      assert.ok(ours.equals(theirs));
    });

    if (system === 'windows-x64')
      test('with differential privacy, waits for a held file before it chooses the budget', async () => {
        mkdirSync(join(friend.home, 'private'));
        for (const name of ['a', 'b'])
          writeFileSync(
            join(friend.home, `private/${name}.jsonl`),
            lines((at) => `{"text":"Letter ${name} ${at}"}`),
          );
        const release = await hold(friend, 'private/b.jsonl');
        const words =
          'train --data private --privacy epsilon=8 --width 16 --layers 1 --heads 1 --rounds 2 --store noisy';
        const training = friend.start(...words.split(' '), ...local);
        await training.prints(/waiting for .*b\.jsonl/);
        await release();
        await training.prints(/read 2 files/);
        await training.prints(/round 1 certified|rounds 1/);
        await training.kill();
        assert.match(await friend.run('start', '--store', 'noisy', ...local), /round 2, state root/);
      });

    // Wine has no Task Scheduler, and a developer's machine should get no service.
    if (system === ownSystem && process.env.GITHUB_ACTIONS)
      test('runs as a service, also after an update', async (t) => {
        const service = (verb: string) => friend.run('service', verb, '--store', 'served');
        const isRunning = () => service('status').then(Boolean, () => false);
        const first = friend.start(
          'train',
          '--data',
          'my nötes',
          '--min-peers',
          '2',
          '--store',
          'served',
          ...local,
        );
        await first.prints(/waiting for 1 more peer/);
        await first.kill();
        await service('install');
        t.after(() => service('remove'));
        await until('the service runs', isRunning);
        await service('stop');
        assert.equal(await isRunning(), false);
        friend.unpack();
        await service('start');
        await until('the updated service runs', isRunning);
      });
  });
