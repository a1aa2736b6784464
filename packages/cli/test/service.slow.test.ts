import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import {
  chmodSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { exitOf, isKind, lineOf, murmur, runMurmur, startMurmur } from './murmur-process.ts';

describe('murmur service', {
  skip: process.platform !== 'linux' && 'each system has its own manager',
}, () => {
  const directory = mkdtempSync(join(tmpdir(), 'murmuration-service-'));
  const store = join(directory, 'one/peer');
  const unit = join(directory, '.config/systemd/user/murmur-peer.service');
  const said = join(directory, 'said');

  /** By a manager that notes what it is told, or by that of this machine, which cannot be reached from here. */
  function service(
    words: readonly string[],
    manager: 'stand-in' | 'unreachable' = 'stand-in',
    env: NodeJS.ProcessEnv = {},
  ) {
    const path = manager === 'stand-in' ? `${join(directory, 'bin')}${delimiter}` : '';
    const { status, stdout, stderr } = spawnSync(process.execPath, [murmur, 'service', ...words], {
      encoding: 'utf8',
      env: {
        PATH: `${path}${process.env.PATH}`,
        ...env,
        HOME: directory,
        XDG_RUNTIME_DIR: join(directory, 'nowhere'),
        DBUS_SESSION_BUS_ADDRESS: `unix:path=${join(directory, 'nowhere')}`,
      },
    });
    return { status, stdout, stderr };
  }

  before(async () => {
    mkdirSync(join(directory, 'bin'));
    writeFileSync(join(directory, 'bin/systemctl'), `#!/bin/sh\necho "$@" >> '${said}'\n`);
    chmodSync(join(directory, 'bin/systemctl'), 0o755);
    const text = join(directory, 'text.txt');
    writeFileSync(text, Array.from({ length: 200 }, (_, line) => `line ${line} of a text`).join('\n'));
    const sizes = ['--context', '32', '--width', '32', '--layers', '1', '--heads', '2'];
    await runMurmur('init', '--store', store, '--rounds', '100000', '--batch', '2', ...sizes);
    const loopback = ['--listen', '/ip4/127.0.0.1/tcp/0', '--no-mdns', '--json'];
    const peer = startMurmur(['start', '--store', store, '--data', text, ...loopback]);
    const exit = exitOf(peer);
    await lineOf(peer, isKind('certified'));
    peer.kill('SIGINT');
    await exit;
  });
  after(() => rmSync(directory, { recursive: true, force: true }));

  test('install leaves nothing behind when the manager cannot be reached, and says what helps', {
    skip: spawnSync('systemctl', ['--version']).status !== 0 && 'no systemctl here',
  }, () => {
    const { status, stderr } = service(['install', '--store', store], 'unreachable');
    assert.equal(status, 1);
    assert.match(
      stderr,
      /systemctl --user .*\s(This machine does not run systemd|Your user has no systemd session)/,
    );
    assert.ok(!existsSync(unit));
  });

  test('remove and status say when there is no service', () => {
    const removed = service(['remove', '--store', store]);
    assert.equal(removed.status, 0);
    assert.match(removed.stdout, /has no service murmur-peer\. Nothing was removed/);
    assert.equal(service(['status', '--store', store]).status, 1);
    assert.ok(!existsSync(said));
  });

  test('install starts the peer of one folder, and remove takes it back', () => {
    const installed = service(['install', '--store', store]);
    assert.equal(installed.status, 0, installed.stderr);
    assert.match(
      readFileSync(said, 'utf8'),
      /^--user daemon-reload\n--user enable --now murmur-peer.service\n$/,
    );
    assert.match(readFileSync(unit, 'utf8'), /"start" "--store"/);

    const other = service(['remove', '--store', join(directory, 'two/peer')]);
    assert.match(other.stdout, /Nothing was removed/);
    assert.ok(existsSync(unit));

    const removed = service(['remove', '--store', store]);
    assert.match(removed.stdout, /^removed murmur-peer/);
    assert.ok(!existsSync(unit));
  });

  test("install keeps the proxy's password in a private file, and remove deletes it", () => {
    const env = { https_proxy: `http://ann:s3cret#'"$@proxy:3128`, NO_PROXY: 'a, b' };
    const { stdout, stderr } = service(['install', '--store', store], 'stand-in', env);
    const text = readFileSync(unit, 'utf8');
    assert.doesNotMatch(text + stdout + stderr, /s3cret/);
    const [, option = '', path = ''] = /"(--env-file=([^"]+))"/.exec(text) ?? [];
    assert.equal(statSync(path).mode & 0o777, 0o600);
    const read = spawnSync(
      process.execPath,
      [option, '-p', 'process.env.HTTPS_PROXY + process.env.NO_PROXY'],
      { env: {} },
    );
    assert.equal(String(read.stdout), 'http://ann:s3cret#%27"$@proxy:3128a, b\n');
    service(['remove', '--store', store]);
    assert.ok(!existsSync(path));
  });
});
