import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import type { ServiceInit } from '@murmuration/run';
import { launchdPlan, systemdPlan, taskPlan } from '@murmuration/run';

const init: ServiceInit = {
  store: '/srv/our $run 100%/"peer" <1>',
  isOfSystem: false,
  user: 'ada',
  home: '/home/ada',
  userId: 1_000,
  program: [process.execPath, '/usr/lib/murmur.js'],
};

const hasSystemd = spawnSync('systemd-analyze', ['--version']).status === 0;

test('systemdPlan writes a unit that systemd takes, whatever the folder is called', {
  skip: !hasSystemd && 'no systemd-analyze here',
}, (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'murmuration-service-'));
  t.after(() => rmSync(folder, { recursive: true, force: true }));
  for (const isOfSystem of [true, false]) {
    const { name, file } = systemdPlan({ ...init, isOfSystem, user: 'root' });
    const place = join(folder, isOfSystem ? 'system' : 'user');
    mkdirSync(place);
    const path = join(place, `${name}.service`);
    writeFileSync(path, file?.text ?? '');
    const { status, stderr } = spawnSync('systemd-analyze', ['verify', '--man=no', path], {
      encoding: 'utf8',
    });
    assert.doesNotMatch(stderr, new RegExp(`${name}.*(Unknown|Invalid|Failed to parse|ignoring)`), stderr);
    assert.equal(status, 0, stderr);
  }
});

test('each manager lets the peer save its checkpoint before it kills anything', () => {
  const unit = systemdPlan(init).file?.text ?? '';
  for (const line of ['KillMode=mixed', 'OOMPolicy=continue', 'TimeoutStopSec=1800'])
    assert.ok(unit.split('\n').includes(line), line);
  assert.match(launchdPlan(init).file?.text ?? '', /<key>ExitTimeOut<\/key><integer>1800</);
});

test('taskPlan runs as the owner, without a time limit, also on battery', () => {
  for (const isOfSystem of [true, false]) {
    const [create] = taskPlan({ ...init, store: '/R&D/Süd', user: 'CLINIC\\ada', isOfSystem }).install;
    assert.equal(create?.command.at(-1), '/XML');
    assert.deepEqual([...(create?.file?.subarray(0, 2) ?? [])], [0xff, 0xfe]);
    const xml = new TextDecoder('utf-16le').decode(create?.file);
    const value = (name: string): string | undefined => new RegExp(`<${name}>(.*?)</${name}>`).exec(xml)?.[1];
    assert.deepEqual(
      [
        'ExecutionTimeLimit',
        'DisallowStartIfOnBatteries',
        'StopIfGoingOnBatteries',
        'UserId',
        'RunLevel',
      ].map(value),
      ['PT0S', 'false', 'false', 'CLINIC\\ada', 'LeastPrivilege'],
    );
    assert.equal(value('LogonType'), isOfSystem ? 'S4U' : 'InteractiveToken');
    assert.match(value('Triggers') ?? '', isOfSystem ? /^<BootTrigger/ : /^<LogonTrigger><UserId>/);
    assert.match(value('Arguments') ?? '', /"service" "run" "--store" ".*R&amp;D.Süd"$/);
    assert.equal(/conhost.exe --headless "/.test(`${value('Command')} ${value('Arguments')}`), !isOfSystem);
  }
});

test('each system gets its commands, and folders with odd names stay whole', () => {
  const systemd = systemdPlan(init);
  assert.equal(systemd.name, 'murmur-peer-1');
  assert.match(systemd.file?.text ?? '', /"--store" "\/srv\/our \$\$run 100%%\/\\"peer\\" <1>"/);
  assert.match(
    systemd.file?.text ?? '',
    /^Description=Murmuration peer \/srv\/our \$run 100%%\/"peer" <1>$/m,
  );
  assert.deepEqual(systemd.install.at(-1)?.command, [
    'systemctl',
    '--user',
    'enable',
    '--now',
    'murmur-peer-1.service',
  ]);
  const launchd = launchdPlan(init);
  assert.match(launchd.file?.text ?? '', /<string>\/srv\/our \$run 100%\/"peer" &lt;1&gt;<\/string>/);
  assert.deepEqual(launchd.install.at(-1)?.command.slice(0, 3), ['launchctl', 'bootstrap', 'gui/1000']);
  assert.deepEqual(taskPlan({ ...init, store: 'C:\\runs\\peer' }).remove.at(-1)?.command, [
    'schtasks',
    '/Delete',
    '/F',
    '/TN',
    taskPlan({ ...init, store: 'C:\\runs\\peer' }).name,
  ]);
});

test('launchdPlan is not throttled, and warns of protected folders', () => {
  const { file, warningFor } = launchdPlan({ ...init, program: ['/opt/node', '/opt/murmur.js'] });
  assert.match(file?.text ?? '', /ProcessType<.key><string>Interactive</);
  assert.equal(warningFor?.(['/Users/ada/Documents-old']), undefined);
  assert.match(warningFor?.(['/Users/ada/Documents']) ?? '', /add .opt.node under .*Full Disk Access/);
  assert.ok(launchdPlan({ ...init, program: ['/Users/ada/Downloads/node'] }).warningFor?.([]));
});
