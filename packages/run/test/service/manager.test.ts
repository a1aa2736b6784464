import assert from 'node:assert/strict';
import { mkdirSync, readFileSync, renameSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { lockFolder, takeStopRequest } from '@murmuration/store';
import { temporaryFolder } from '../../../../test/temporary-folder.ts';
import { type Host, unversioned } from '../../src/service/host.ts';
import { ServiceManager } from '../../src/service/manager.ts';
import { escaped } from '../../src/service/xml.ts';

/** Its `schtasks` has room for one task, and prints it in a code page without letters beyond ASCII. */
function machine(t: TestContext, platform: NodeJS.Platform) {
  const home = join(temporaryFolder(t), 'R&D 100% $üd');
  process.env.HOME = process.env.USERPROFILE = home;
  const store = join(home, '甲/peer');
  mkdirSync(store, { recursive: true });
  writeFileSync(join(home, 'old.js'), '');
  const state = { task: '', isReadable: true, calls: [] as string[] };
  const run: Host['run'] = (command) => {
    const [, verb = ''] = command;
    if (verb === '/Query') return { output: state.isReadable ? state.task.replace(/[^\n -~]/g, '?') : '' };
    state.calls.push(verb);
    if (verb === '/Create' && state.task && !command.includes('/F')) return { output: '', problem: 'exists' };
    if (verb === '/Create') state.task = readFileSync(command.at(-1) as string, 'utf16le');
    if (verb === '/Delete') state.task = '';
    return { output: 'done' };
  };
  const managerOf = (store: string, entry = 'old.js'): ServiceManager =>
    new ServiceManager(
      { store, system: false },
      { platform, home, env: { Temp: 'x' }, node: process.execPath, entryFile: join(home, entry), run },
    );
  return { home, store, state, managerOf, manager: managerOf(store) };
}

for (const platform of ['linux', 'darwin', 'win32'] as const) {
  test(`ServiceManager for ${platform} leaves the service of another data directory alone`, async (t) => {
    const { home, manager, managerOf } = machine(t, platform);
    await manager.install();
    const other = managerOf(join(home, '乙/peer'));
    await assert.rejects(other.install(), /another data directory/);
    await assert.rejects(other.remove(), /has no service/);
    assert.ok(manager.isInstalled());
  });

  test(`ServiceManager for ${platform} reports a program that has moved, and repairs the service`, async (t) => {
    const { home, store, manager, managerOf } = machine(t, platform);
    await manager.install();
    renameSync(join(home, 'old.js'), join(home, 'new.js'));
    const moved = managerOf(store, 'new.js');
    assert.ok(moved.status().warning?.includes(join(home, 'old.js')));
    assert.throws(() => moved.start(), /has moved/);
    await moved.install();
    assert.equal(moved.status().warning, undefined);
  });

  test(`ServiceManager for ${platform} lets the peer stop before it calls the system's manager`, async (t) => {
    const { store, state, manager } = machine(t, platform);
    await manager.install();
    if (platform !== 'linux') assert.ok(!manager.status().isRunning);
    mkdirSync(join(store, 'service'));
    for (const [action, folder] of [
      ['stop', store],
      ['remove', join(store, 'service')],
    ]) {
      const lock = lockFolder(folder);
      state.calls = [];
      const done = manager[action]();
      assert.deepEqual([takeStopRequest(folder), state.calls], [true, []]);
      lock.release();
      await done;
      assert.equal(manager.isInstalled(), action !== 'remove');
    }
  });

  test(`ServiceManager for ${platform} installs over no running peer, and removes none that was started by hand`, async (t) => {
    const { store, manager } = machine(t, platform);
    await manager.install();
    const lock = lockFolder(store);
    assert.ok(manager.status().isRunning);
    await assert.rejects(manager.install(), /is running/);
    await manager.remove();
    assert.ok(!takeStopRequest(store));
    lock.release();
  });
}

test('ServiceManager finds and removes a task of 0.7.0', async (t) => {
  const { home, store, state, manager, managerOf } = machine(t, 'win32');
  state.task = `<Arguments>"murmur.js" "start" "--store" "${escaped(store)}"</Arguments>`;
  assert.ok(!managerOf(join(home, 'other/peer')).isInstalled());
  await manager.remove();
  assert.equal(state.task, '');
});

test('ServiceManager keeps a task that it cannot read', async (t) => {
  const { state, manager } = machine(t, 'win32');
  Object.assign(state, { task: 'theirs', isReadable: false });
  await assert.rejects(manager.install(), /exists/);
  assert.equal(state.task, 'theirs');
});

test('ServiceManager refuses a path that the Task Scheduler would expand', async (t) => {
  const { home, managerOf } = machine(t, 'win32');
  await assert.rejects(managerOf(join(home, '%TEMP%')).install(), /would expand %Temp%/);
});

test("unversioned prefers Homebrew's stable link", { skip: process.platform === 'win32' }, (t) => {
  const prefix = temporaryFolder(t);
  const keg = join(prefix, 'Cellar/node@24/24.1.0_1');
  for (const folder of [`${keg}/bin`, `${prefix}/opt`]) mkdirSync(folder, { recursive: true });
  assert.equal(unversioned(`${keg}/bin`), `${keg}/bin`);
  symlinkSync(keg, `${prefix}/opt/node@24`);
  assert.equal(unversioned(`${keg}/bin`), `${prefix}/opt/node@24/bin`);
});
