import assert from 'node:assert/strict';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { diskError, heldFileOf, isHeld, watchHeldFiles, whenFree, whenFreeSync } from '@murmuration/system';

const path = join('peer', 'engine', 'fork');
const errorOf = (code: string, facts = {}): Error => Object.assign(new Error(code), { code, ...facts });

function failing(times: number, code = 'EBUSY'): () => string {
  let left = times;
  return () => {
    if (left-- > 0) throw errorOf(code, { path });
    return 'done';
  };
}

/** Returns the reported files. Nothing sleeps. */
function watch(t: TestContext, watcher: { folder?: string }, reportsMax = Infinity): string[] {
  const reported: string[] = [];
  t.mock.method(globalThis, 'setTimeout', (wake: () => void) => wake());
  t.mock.method(Atomics, 'wait', () => undefined);
  t.after(watchHeldFiles({ ...watcher, onHeld: (held) => reported.push(held) < reportsMax }));
  return reported;
}

test('isHeld knows locks and the placeholders of each system, and no permission error', () => {
  const codes = ['EBUSY', 'UNKNOWN', 'Unknown system error -11', 'EPERM', 'EACCES', 'EIO'];
  const heldOn = (platform: NodeJS.Platform) => codes.filter((code) => isHeld(errorOf(code), platform));
  assert.deepEqual(heldOn('win32'), ['EBUSY', 'UNKNOWN']);
  assert.deepEqual(heldOn('darwin'), ['EBUSY', 'Unknown system error -11']);
  assert.deepEqual(heldOn('linux'), ['EBUSY']);
});

test('heldFileOf finds the innermost path among the causes', () => {
  assert.equal(heldFileOf(diskError(errorOf('EBUSY', { path }), 'write', 'peer')), path);
  assert.equal(heldFileOf(diskError(errorOf('EBUSY'), 'read', path)), path);
  assert.equal(heldFileOf(diskError(errorOf('EACCES'), 'read', path)), undefined);
});

test('a peer waits for a held file as long as it takes, but never blocks for long', async (t) => {
  const reported = watch(t, { folder: 'peer' });
  t.after(watchHeldFiles({ onHeld: () => assert.fail('a peer is running') }));
  assert.equal(await whenFree(failing(8)), 'done');
  assert.equal(reported.length, 0);
  assert.equal(await whenFree(failing(1_000)), 'done');
  assert.equal(reported[0], path);
  assert.throws(() => whenFreeSync(failing(9)), { code: 'EBUSY' });
  await assert.rejects(whenFree(failing(9, 'EPERM'), 'win32'), { code: 'EPERM' });
});

test('a process without a peer blocks until its watcher gives up', (t) => {
  watch(t, {}, 150);
  assert.equal(whenFreeSync(failing(100)), 'done');
  assert.throws(() => whenFreeSync(failing(100)), { code: 'EBUSY' });
});
