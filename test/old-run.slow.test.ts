import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { createPeer, type Peer } from '@murmuration/peer';
import { checkShareProof, readLedgerEntry } from '@murmuration/protocol';
import { backUp, proveShare, readLog, recover, restore, stallIn, verify } from '@murmuration/run';
import { hashBytes, openStore, type Store, verifySignature } from '@murmuration/store';
import { LedgerIndex } from '../packages/peer/src/ledger/ledger-index.ts';
import { LedgerIndexer } from '../packages/peer/src/ledger/ledger-indexer.ts';
import { pruneLedger } from '../packages/peer/src/pruning/prune-ledger.ts';
import { collectEvents, loopback } from '../packages/peer/test/tiny-run.ts';
import { writeOldRun } from './harness/old-run.ts';
import { virtualTest } from './virtual-test.ts';

const bounded = { timeout: 240_000 };

function withStore<Result>(directory: string, work: (store: Store) => Result): Result {
  const store = openStore({ directory });
  try {
    return work(store);
  } finally {
    store.close();
  }
}

async function oldRun(t: TestContext, rounds: number, validRounds: number) {
  const root = mkdtempSync(join(tmpdir(), 'murmuration-old-'));
  const peers: Peer[] = [];
  t.after(async () => {
    await Promise.all(peers.map((peer) => peer.stop()));
    rmSync(root, { recursive: true, force: true });
  });
  const at = (name: string): string => join(root, name);
  const directory = at('founder');
  writeFileSync(at('text.txt'), Array.from({ length: 400 }, (_, line) => `line ${line} of many`).join('\n'));
  const named = await writeOldRun({
    directory,
    rounds,
    validRounds,
    epochRounds: 32,
    voters: 3,
    authors: 1,
    steps: 2,
  });
  /** Resolves once a delta of the peer is certified. */
  async function train(name: string, host?: Peer, init = {}): Promise<Peer> {
    const { promise, resolve } = Promise.withResolvers<void>();
    const config = {
      directory: at(name),
      data: [at('text.txt')],
      ...loopback,
      bootstrap: host?.addresses() ?? [],
    };
    let hasTrained = false;
    const peer = await createPeer(
      { runId: named.runId, config, ...init },
      {
        onEvent(event) {
          hasTrained ||= event.kind === 'contributed' && event.round > rounds;
          if (hasTrained && event.kind === 'certified' && event.own) resolve();
        },
      },
    );
    peers.push(peer);
    await Promise.race([promise, peer.finished]);
    return peer;
  }
  const prune = (): void =>
    withStore(directory, (store) => {
      // A new indexer now and then is a restart.
      for (let isReading = true; isReading;) {
        const indexer = new LedgerIndexer(store, named, { kept: 128, newest: 64 });
        for (let count = 0; count < 150; count++) isReading = indexer.advance();
      }
      assert.equal(pruneLedger(store, named), false, 'an ordinary ledger stays whole');
      while (pruneLedger(store, named, { bytes: 1, rounds: 128 }));
    });
  return { ...named, at, directory, train, prune };
}

virtualTest('R367, R327: a restart and a newcomer read no old entry', async (t) => {
  const { at, train } = await oldRun(t, 6_400, 256);
  await (await train('founder')).stop();
  const newcomer = await train('newcomer', await train('founder'));
  const { peer } = newcomer.status();
  await newcomer.stop();
  const { checkpoint, provenEpochs } = await verify({ directory: at('newcomer'), parameters: false });
  assert.ok(checkpoint >= 6_144 && provenEpochs >= 191);
  const proof = await proveShare({ directory: at('newcomer'), peer });
  assert.ok(checkShareProof(proof, { hash: hashBytes, verify: verifySignature }).tokens > 0);
});

virtualTest('R328: a pruned ledger is verified, logged, proven from and recovered', async (t) => {
  const { directory, run, runId, prune } = await oldRun(t, 512, 512);
  const proving = { directory, peer: run.founders[2] };
  const whole = await proveShare(proving);
  prune();
  assert.deepEqual(
    withStore(directory, (store) => [store.firstHeight(), store.entries(1, 1)]),
    [253, []],
  );
  assert.deepEqual(await proveShare(proving), whole);
  const { fault, checkpoint, provenEpochs, height } = await verify({ directory, parameters: false });
  assert.deepEqual([fault, checkpoint, provenEpochs, height], [undefined, 384, 11, 512]);
  assert.equal((await readLog({ directory })).missingUpTo, 384);
  assert.equal((await readLog({ directory, last: 5 })).missingUpTo, undefined);
  assert.equal((await recover({ directory, confirm: async () => true })).round, 512);
  withStore(directory, (store) => new LedgerIndex(store, runId).putStep(0, 3, Uint8Array.of(1)));
  assert.equal((await verify({ directory, parameters: false })).fault?.height, 384);
});

test('R328: the backup of a pruned ledger proves the same shares, and trains on', bounded, async (t) => {
  const { at, directory, run, prune, train } = await oldRun(t, 512, 512);
  const peer = run.founders[2];
  const whole = await proveShare({ directory, peer });
  prune();
  await backUp({ directory, file: at('backup') });
  await restore({ directory: at('restored'), file: at('backup') });
  assert.deepEqual(await proveShare({ directory: at('restored'), peer }), whole);
  assert.ok((await train('restored', undefined, { fork: true })).status().round > 512);
});

virtualTest('R327: a pruned peer serves an auditor, an expired link and a peer that was away', async (t) => {
  const { at, directory, runId, train, prune } = await oldRun(t, 512, 512);
  const early = withStore(directory, (store) => store.entries(1, 64));
  withStore(at('away'), (store) => store.atomically(() => early.slice(0, 40).map(store.putEntry)));
  prune();
  const founder = await train('founder');
  const checkpoint = { height: 64, block: readLedgerEntry(early[63].bytes, runId).id };
  await Promise.all([train('away', founder), train('expired', founder, { checkpoint })]);
  const audit = await verify({
    link: { runId, peers: founder.addresses() },
    parameters: false,
    mdns: false,
  });
  assert.equal(audit.fault, undefined);
  assert.ok(audit.provenEpochs >= 15);
});

virtualTest(
  'R327, R328: a peer with full retention neither prunes nor skips, and reports what it lacks',
  async (t) => {
    const { at, directory, runId, train, prune } = await oldRun(t, 512, 512);
    const retain = (path: string, kind: string) => withStore(path, (store) => store.putRetention(kind));
    retain(directory, 'full');
    prune();
    const early = withStore(directory, (store) => store.entries(1, 40));
    assert.equal(early.length, 40);
    withStore(at('away'), (store) => store.atomically(() => early.map(store.putEntry)));
    retain(at('away'), 'full');
    retain(directory, 'bounded');
    prune();
    const founder = await train('founder');
    const { onEvent, until } = collectEvents();
    const config = { directory: at('away'), ...loopback, role: 'observer', bootstrap: founder.addresses() };
    const away = await createPeer({ runId, config }, { onEvent });
    const missing = await Promise.race([until('entries-missing'), away.finished]).finally(() => away.stop());
    assert.equal(missing.round, 41);
    assert.equal((await stallIn(at('away')))?.missingRound, 41);
    assert.deepEqual(
      withStore(at('away'), (store) => [...store.everyEntry()]),
      early,
    );
  },
);
