import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { type Cid, decodeRunConfig, type RunConfig } from '@murmuration/base';
import { openStore } from '@murmuration/store';
import { runMurmur } from './simulated-murmur.ts';

describe('murmur --privacy', () => {
  let directory = '';
  const storeOf = (name: string): string => join(directory, name);
  const tiny = ['--width', '32', '--layers', '1', '--heads', '2', '--context', '32'];
  const found = (name: string, ...options: string[]) =>
    runMurmur('init', '--store', storeOf(name), ...tiny, ...options);

  async function settingsOf(name: string): Promise<RunConfig> {
    const store = openStore({ directory: storeOf(name), readOnly: true });
    try {
      return decodeRunConfig((await store.getBlob(store.runId as Cid)) as Uint8Array);
    } finally {
      store.close();
    }
  }

  before(() => {
    directory = mkdtempSync(join(tmpdir(), 'murmuration-privacy-'));
    writeFileSync(storeOf('text.txt'), 'a line of text\n'.repeat(500));
  });
  after(() => rmSync(directory, { recursive: true, force: true }));

  test('init makes a run that asks for privacy only if the founder does', async () => {
    await found('ordinary');
    const { aggregation, privacy } = await settingsOf('ordinary');
    assert.deepEqual([aggregation.clipHistory, privacy], [true, undefined]);
    for (const [name, words, asked] of [
      ['any-unit', 'epsilon=8', { epsilon: 8, delta: 1e-6 }],
      ['patients', 'unit=patient,epsilon=2,delta=1e-7', { epsilon: 2, delta: 1e-7, unit: 'patient' }],
      ['optional', 'optional', null],
    ] as const) {
      const { code, stderr } = await found(name, '--ask-privacy', words);
      assert.equal(code, 0, stderr);
      const run = await settingsOf(name);
      assert.deepEqual([run.protocol, run.privacy], [10, { asked }]);
    }
  });

  test('init tells the founder to promise what it asks for', async () => {
    const { stdout } = await found('told', '--ask-privacy', 'epsilon=8,unit=patient');
    assert.match(stdout, /^privacy +peers must train with epsilon=8,delta=1e-6,unit=patient/m);
    assert.match(stdout, /^Next: murmur start .* --privacy epsilon=8,delta=1e-6,unit=patient --data/m);
  });

  test('start says what a run asks for before it trains, and what to type', async () => {
    await found('asking', '--ask-privacy', 'epsilon=4');
    const options = ['--data', storeOf('text.txt'), '--listen', '/ip4/127.0.0.1/tcp/0', '--no-mdns'];
    const { code, stdout, stderr } = await runMurmur(
      'start',
      '--store',
      storeOf('asking'),
      ...options,
      '--privacy',
      'none',
    );
    assert.equal(code, 1);
    assert.match(
      stderr,
      /^murmur: This run requires differential privacy .*Add --privacy epsilon=4,delta=1e-6, .*\n$/,
    );
    assert.doesNotMatch(stdout, /parameters|certified/);
  });

  test('serve refuses --best for a peer with a promise', async () => {
    await found('best');
    const store = openStore({ directory: storeOf('best') });
    const privacy = { epsilon: 8, delta: 1e-6, unit: 'document' };
    store.putSetting('peer-config', new TextEncoder().encode(JSON.stringify({ privacy })));
    store.close();
    const { code, stderr } = await runMurmur('serve', '--store', storeOf('best'), '--best');
    assert.equal(code, 1);
    assert.match(stderr, /validation loss without noise.*Omit --best/);
  });

  test('a guarantee that is none is a usage error', async () => {
    for (const words of ['epsilon=0', 'epsilon=8,epsilon=9', 'eps=8', 'epsilon=8,unit=', '']) {
      for (const command of [
        ['start', '--privacy'],
        ['init', '--ask-privacy'],
      ]) {
        const { code, stderr } = await runMurmur(...command, words);
        assert.equal(code, 2, words);
        assert.match(stderr, /epsilon=8,delta=1e-6,unit=document/);
      }
    }
  });
});
