import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { openOwnPage, servedPage } from '@murmuration/page';
import { type Peer, textModel } from '@murmuration/peer';
import { found } from '@murmuration/run';
import { openDashboard } from './dashboard-client.ts';

/** A folder with a run, and whatever is beside it. */
async function foundFolder(t: TestContext) {
  const scratch = mkdtempSync(join(tmpdir(), 'murmuration-page-'));
  t.after(() => rmSync(scratch, { recursive: true, force: true }));
  const directory = join(scratch, 'run');
  await found({ directory, name: 'ours', model: textModel({ context: 32, width: 32, layers: 1, heads: 2 }) });
  return directory;
}

/** For pages that nobody leaves the run by. */
const peer = {} as Peer;

test('openOwnPage has the same address each time, and says while it is served', async (t) => {
  const store = await foundFolder(t);
  const first = await openOwnPage({ store, port: 0, peer });
  assert.equal(await servedPage(store), first.address);
  const beside = await openOwnPage({ store });
  await beside.close();
  assert.equal(await servedPage(store), first.address);
  await first.close();
  assert.equal(await servedPage(store), undefined);
  const once = await openOwnPage({ store, port: 0 });
  await once.close();
  assert.notEqual(once.address, first.address);
  const open = await openOwnPage({ store });
  assert.equal(open.address, first.address);
  const started = await openOwnPage({ store, peer });
  assert.equal(await servedPage(store), started.address);
  await open.close();
  await started.close();
  const again = await openOwnPage({ store, peer });
  t.after(() => again.close());
  assert.equal(again.address, first.address);
});

interface Refused {
  readonly error: { readonly code: string; readonly param: string; readonly message: string };
}

interface ChangedLimits extends Refused {
  readonly limits: object;
}

test('openOwnPage changes the limits that were typed, and says what is wrong with others', async (t) => {
  const store = await foundFolder(t);
  const page = await openOwnPage({ store, port: 0 });
  t.after(() => page.close());
  const { origin, hash } = new URL(page.address);
  const change = async (asked: object): Promise<ChangedLimits> => {
    const headers = { authorization: `Bearer ${hash.slice(1)}` };
    const answer = await fetch(`${origin}/do/limits`, {
      method: 'POST',
      headers,
      body: JSON.stringify(asked),
    });
    return answer.json() as Promise<ChangedLimits>;
  };
  await change({ memory: '2GB', hours: '20-7', onBattery: true });
  const { limits } = await change({ memory: ' ', up: '8Mbit/s' });
  assert.deepEqual(limits, { upBytesPerSecond: 1e6, hours: { from: 20, to: 7 }, onBattery: true });
  for (const [param, value] of Object.entries({ memory: '1MB', up: 'fast', hours: 25, whenIdle: 'yes' })) {
    const { error } = await change({ disk: '20GB', [param]: value });
    assert.deepEqual([error.code, error.param], ['bad_limit', param]);
    assert.match(error.message, new RegExp(`^${param}: expected .+ or (none|false)`, 'i'));
    assert.match(error.message, new RegExp(`got "${value}"`, 'i'));
  }
  assert.deepEqual((await change({})).limits, limits);
});

test('openOwnPage replaces a saved model only when it is told so', async (t) => {
  const store = await foundFolder(t);
  const dashboard = await openDashboard(t, store);
  const save = async (asked: object) => (await dashboard.ask('/do/export', asked)).body;
  const path = `${store}-model`;
  assert.deepEqual(await save({}), { path, round: '0' });
  assert.deepEqual(await save({ path }), { path, earlier: '0' });
  assert.deepEqual(await save({ path, replaces: true }), { path, round: '0' });
  const { error } = (await save({ path: `${store}/${'long'.repeat(80)}` })) as Refused;
  assert.match(error.message, /: the name is too long\. Choose a shorter one\.$/);
});
