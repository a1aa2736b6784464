import assert from 'node:assert/strict';
import { cpSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { noteProtected, openBudget } from '@murmuration/budget';
import { openStore } from '@murmuration/store';
import {
  checkLedgerIsRemembered,
  createPeer,
  noteRestored,
  type PeerInit,
  savedConfig,
} from '../../src/index.ts';
import { putJson } from '../../src/json-settings.ts';
import { configSetting, type PeerConfigInput } from '../../src/peer-config.ts';
import { collectEvents, createTinyRun, loopback } from '../tiny-run.ts';

const privacy = { epsilon: 8, delta: 1e-6, unit: 'document' };

async function createFolder(t: TestContext) {
  const run = await createTinyRun();
  const at = (name: string): string => join(run.directory, name);
  const { env } = process;
  process.env = { ...env, HOME: at('home'), USERPROFILE: at('home'), XDG_STATE_HOME: at('state') };
  process.env.MURMUR_PRIVACY_LEDGER = at('ledger');
  t.after(() => {
    process.env = env;
    run.remove();
  });
  /** Stops the peer before its settings have proved to work. */
  async function begin(config: Partial<PeerConfigInput> = {}, init: Partial<PeerInit> = {}): Promise<void> {
    const settings = { directory: run.store(0), data: [run.text], ...loopback, ...config };
    await (await createPeer({ ...init, config: settings })).stop();
  }
  return { run, at, begin };
}

test('a privacy: null that nobody gave at this start does not unprotect', async (t) => {
  const { run, at, begin } = await createFolder(t);
  const store = openStore({ directory: run.store(0) });
  // As 0.5.0 stored it after a refused promise.
  putJson(store, configSetting, { privacy: null, data: [run.text] });
  store.close();
  noteProtected(at('ledger'), [run.text], privacy);
  await assert.rejects(begin(), { code: 'data-protected', message: /Add --privacy epsilon=8/ });
  await begin({ privacy: null });
});

test('who may connect is remembered as soon as the peer listens', async (t) => {
  const { run, at, begin } = await createFolder(t);
  writeFileSync(at('allowed'), '');
  await begin({ allow: at('allowed') });
  const store = openStore({ directory: run.store(0), readOnly: true });
  const { allow, listen, mdns } = savedConfig(store);
  store.close();
  assert.deepEqual([allow, listen, mdns], [at('allowed'), loopback.listen, false]);
});

test('a copy of a private peer needs the very ledger of its original, or a declared ε', async (t) => {
  const { run, at, begin } = await createFolder(t);
  await begin({ privacy });
  for (const name of ['copy', 'later-copy']) cpSync(run.store(0), at(name), { recursive: true });
  await begin({ privacy, directory: at('copy') });
  // The ledger comes from a backup, too.
  renameSync(at('ledger'), at('lost'));
  cpSync(at('lost'), at('ledger'), { recursive: true });
  const later = { privacy, directory: at('later-copy') };
  const refusal = { code: 'spending-unknown', message: /--privacy-spent EPSILON/ };
  await assert.rejects(begin(later), refusal);
  await begin({ ...later, role: 'observer' });
  await assert.rejects(begin(later, { privacyNewCohort: true }), refusal);
  await begin(later, { privacySpent: 0 });
});

test('a backup of 0.5.0 starts with another ledger, and warns', async (t) => {
  const { run, at } = await createFolder(t);
  const directory = run.store(0);
  const marks = BigUint64Array.of(1n, 2n);
  const own = join(directory, 'engine', 'privacy');
  openBudget({ ledger: at('lost'), own, guarantee: privacy, marks, rate: 0.1, steps: 10 }).charge(1);
  noteRestored(directory);
  const { events, onEvent } = collectEvents();
  await (
    await createPeer({ config: { directory, data: [run.text], privacy, ...loopback } }, { onEvent })
  ).stop();
  assert.deepEqual(events[0], { kind: 'spending-unknown' });
});

test('a ledger that the environment named is not replaced without a word', async (t) => {
  const { run, at, begin } = await createFolder(t);
  await begin({ privacy });
  const store = openStore({ directory: run.store(0) });
  putJson(store, configSetting, { privacy });
  store.close();
  checkLedgerIsRemembered(run.store(0));
  process.env.MURMUR_PRIVACY_LEDGER = at('other');
  assert.throws(() => checkLedgerIsRemembered(run.store(0)), /Start the peer once with that variable/);
  delete process.env.MURMUR_PRIVACY_LEDGER;
  rmSync(at('ledger'), { recursive: true });
  await assert.rejects(begin(), { code: 'spending-unknown', message: /set MURMUR_PRIVACY_LEDGER/ });
});

test('declarations need a promise', async (t) => {
  const { begin } = await createFolder(t);
  await assert.rejects(begin({}, { privacyNewCohort: true }), /--privacy-new-cohort .* Add --privacy/);
  await assert.rejects(begin({ privacy }, { privacySpent: -1 }), /--privacy-spent must be an epsilon/);
});
