import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { type Cid, cidOf, exampleRun, parseRunConfig, runDigest, runIdOf } from '@murmuration/base';
import { signExclusion, signRelease } from '@murmuration/protocol';
import { openStore } from '@murmuration/store';
import { readCommand, writeCommand } from '../../src/commands/commands.ts';
import type { PeerEvent } from '../../src/index.ts';
import { ReleaseNotices } from '../../src/releases/release-notices.ts';
import { loadReleases, releasesIn } from '../../src/releases/stored-releases.ts';

test('ReleaseNotices keep what founders say, pass it on, and show nothing that the ledger does not have', (t) => {
  const directory = mkdtempSync(join(tmpdir(), 'murmuration-releases-'));
  const store = openStore({ directory });
  t.after(() => {
    store.close();
    rmSync(directory, { recursive: true });
  });
  const { identity } = store;
  const file = cidOf(Uint8Array.of(1)) as Cid;
  const run = parseRunConfig({
    ...exampleRun,
    protocol: 5,
    founders: [identity.peer],
    evaluation: { every: 10, sets: [{ name: 'texts', kind: 'text', file, bytes: 1 }] },
  });
  const sign = (message: Uint8Array): Uint8Array => identity.sign(message);
  const founder = { run: runDigest(runIdOf(run)), founder: identity.peer };
  const release = (height: number, number = 1): Uint8Array =>
    signRelease(
      {
        ...founder,
        ...{ height, block: file, tensors: file, values: [7], reviewed: '', note: '', number },
        state: 'released',
      },
      sign,
    );
  const told: string[] = [];
  const events: PeerEvent[] = [];
  const notices = new ReleaseNotices(run, {
    store,
    network: () => ({
      connected: () => [identity.peer],
      exchangeNotices: async (peer) => void told.push(peer),
    }),
    onEvent: (event) => events.push(event),
  });
  const other = signExclusion({ ...founder, peer: identity.peer, state: 'excluded', number: 1 }, sign);
  assert.deepEqual(notices.notices.list(), []);
  assert.equal(notices.notices.take(identity.peer, [release(10), other, Uint8Array.of(1)]), true);
  assert.deepEqual([notices.notices.list(), told.length], [[release(10)], 1]);
  const forged = release(20);
  forged[forged.length - 1] = (forged.at(-1) ?? 0) ^ 1;
  assert.equal(notices.notices.take(identity.peer, [forged]), false);
  writeCommand(directory, 'releases', [release(20)]);
  notices.take(readCommand(directory, 'releases') ?? []);
  notices.look();
  assert.equal(notices.notices.list().length, 2);
  assert.deepEqual([loadReleases(store, run).list().length, releasesIn(store, run), events], [2, [], []]);
});
