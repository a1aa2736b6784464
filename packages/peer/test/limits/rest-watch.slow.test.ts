import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { CommandReader } from '../../src/commands/commands.ts';
import { type LimitsChange, type PeerEvent, readWish, writeCommand } from '../../src/index.ts';
import { RestWatch } from '../../src/limits/rest-watch.ts';

/** A peer's folder on a machine whose clock and battery the test has in its hands. */
function createWatch(t: TestContext, change: LimitsChange = {}, trains = true) {
  const directory = mkdtempSync(join(tmpdir(), 'murmuration-limits-'));
  t.after(() => rmSync(directory, { recursive: true, force: true }));
  const machine = { hour: 12, battery: false, used: false };
  const told: PeerEvent[] = [];
  let changes = 0;
  const open = (given: LimitsChange | undefined): RestWatch =>
    new RestWatch(
      { directory, change: given, trains },
      {
        machine: {
          now: () => new Date(2026, 5, 10, machine.hour),
          isOnBattery: () => machine.battery,
          isUsed: () => machine.used,
        },
        onEvent: (event) => told.push(event),
        onChange: () => {
          changes += 1;
        },
      },
    );
  const watch = open(change);
  watch.start();
  return { directory, machine, told, watch, open, changes: () => changes };
}

test('RestWatch rests outside the hours, on battery and while others use the machine', (t) => {
  const { machine, told, watch } = createWatch(t, { hours: { from: 20, to: 7 }, whenIdle: true });
  const until = new Date(2026, 5, 10, 20).getTime();
  assert.deepEqual(watch.rest, { reason: 'hours', until });
  machine.hour = 21;
  watch.look();
  assert.equal(watch.rest, undefined);
  machine.battery = true;
  watch.look();
  assert.deepEqual(watch.rest, { reason: 'battery' });
  watch.change({ limits: { ...watch.limits, onBattery: true } });
  assert.equal(watch.rest, undefined);
  machine.used = true;
  watch.look();
  watch.look();
  assert.deepEqual(watch.rest, { reason: 'in-use' });
  assert.deepEqual(
    told.map((event) => (event.kind === 'rests' ? event.reason : event.kind)),
    ['hours', 'trains-on', 'battery', 'limits', 'trains-on', 'in-use'],
  );
});

test('RestWatch takes what the owner writes while the peer runs, and remembers it', (t) => {
  const { directory, watch, open, changes } = createWatch(t, { upBytesPerSecond: 1e6 });
  const commands = new CommandReader(directory);
  const look = (): void => {
    const wish = commands.read('limits');
    if (wish) watch.take(wish);
    watch.look();
  };
  writeCommand(directory, 'limits', { limits: { ...watch.limits, downBytesPerSecond: 5e6 }, paused: true });
  look();
  assert.deepEqual(watch.limits, { upBytesPerSecond: 1e6, downBytesPerSecond: 5e6 });
  assert.deepEqual(watch.rest, { reason: 'paused' });
  assert.equal(changes(), 2);
  writeFileSync(join(directory, 'limits'), 'no JSON');
  look();
  assert.deepEqual(watch.rest, { reason: 'paused' }, 'a damaged file changes nothing');
  watch.change({ paused: false });
  const next = open({ upBytesPerSecond: null });
  next.start();
  assert.deepEqual(readWish(directory), { limits: { downBytesPerSecond: 5e6 }, paused: false });
});

test('RestWatch keeps a command that it has not polled yet when it writes its own', (t) => {
  const { directory, watch, open } = createWatch(t);
  writeCommand(directory, 'limits', { limits: { diskBytesMax: 1e9 }, paused: false });
  watch.change({ paused: true });
  assert.deepEqual(readWish(directory), { limits: { diskBytesMax: 1e9 }, paused: true });
  const next = open({ whenIdle: true });
  writeCommand(directory, 'limits', { limits: {}, paused: false });
  next.start();
  assert.deepEqual(readWish(directory), { limits: { whenIdle: true }, paused: false });
});

test('RestWatch never rests where the peer trains nothing', (t) => {
  const { machine, watch } = createWatch(t, {}, false);
  machine.battery = true;
  watch.change({ paused: true });
  assert.equal(watch.rest, undefined);
});

test('RestWatch of a program that says nothing trains on battery, until somebody does', (t) => {
  const { machine, open } = createWatch(t);
  machine.battery = true;
  const watch = open(undefined);
  assert.equal(watch.rest, undefined);
  watch.change({ limits: {} });
  assert.deepEqual(watch.rest, { reason: 'battery' });
});

test('writeCommand refuses what is no limit, and names it', (t) => {
  const { directory } = createWatch(t);
  const limits = { hours: { from: 7, to: 7 }, memoryBytesMax: -1 };
  assert.throws(() => writeCommand(directory, 'limits', { limits, paused: false }), {
    code: 'bad-settings',
    message: /memoryBytesMax[\s\S]*hours|hours[\s\S]*memoryBytesMax/,
  });
});
