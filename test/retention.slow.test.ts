/** Directories of released versions, aged beyond the limits of a bounded retention. */
import assert from 'node:assert/strict';
import { renameSync } from 'node:fs';
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { cidOf, GiB } from '@murmuration/base';
import { createPeer, type PeerConfigInput, savedConfig } from '@murmuration/peer';
import { backUp, restore, settingsOf } from '@murmuration/run';
import { openStore } from '@murmuration/store';
import { runMurmur } from '../packages/cli/test/murmur-process.ts';
import { pruneEarlierRuns } from '../packages/peer/src/pruning/prune-ledger.ts';
import { collectEvents, loopback } from '../packages/peer/test/tiny-run.ts';
import { unpack } from './releases/unpack.ts';
import { temporaryFolder } from './temporary-folder.ts';
import { virtualTest } from './virtual-test.ts';

const [blobs, rounds] = [33_000, 8_192];

/** Adds old blobs and metrics, then a new one of each. Returns which kinds lost any, and removes the old ones. */
async function lostWithAge(directory: string, blobBytesMax = GiB): Promise<string[]> {
  const store = openStore({ directory, blobBytesMax });
  const database = new DatabaseSync(join(directory, 'ledger.sqlite'));
  const counting = `WITH RECURSIVE rounds (n) AS (SELECT 0 UNION ALL SELECT n + 1 FROM rounds LIMIT ${blobs})`;
  database.exec(`${counting} INSERT INTO blobs (cid, size, stored_ms) SELECT 'aged' || n, 1, n FROM rounds;
    ${counting} INSERT INTO metrics SELECT 'aged', n, 1, n FROM rounds WHERE n < ${rounds}`);
  await store.putBlob(cidOf(Uint8Array.of(1)), Uint8Array.of(1));
  store.putMetric({ height: rounds - 1, name: 'aged', value: 1, timeMs: 0 });
  const left = (rows: string) => database.prepare(`DELETE FROM ${rows}`).run().changes;
  const lost = [
    ...(left("blobs WHERE cid GLOB 'aged*'") < blobs ? ['blobs'] : []),
    ...(left("metrics WHERE name = 'aged'") < rounds ? ['metrics'] : []),
  ];
  database.close();
  store.close();
  return lost;
}

async function startAndStop(directory: string, config: Partial<PeerConfigInput> = {}): Promise<void> {
  const { onEvent, until } = collectEvents();
  const observer = { directory, ...loopback, role: 'observer', data: [], patience: null, ...config };
  const peer = await createPeer({ config: observer }, { onEvent });
  await Promise.race([until('opened').then(() => until('status')), peer.finished]).finally(() => peer.stop());
}

const statusText = async (directory: string): Promise<string> =>
  (await runMurmur('status', '--store', directory)).stdout.replace(/\s+/g, ' ');

for (const [archive, name] of [
  ['915db79/two-members', 'b'],
  ['2af499b/strangers-two', 'b'],
  ['d680f812/part', 'peer'],
])
  virtualTest(`${archive} loses nothing with age`, async (t) =>
    assert.deepEqual(await lostWithAge(unpack(t, archive)(name)), []),
  );

virtualTest(
  'a directory of 0.6.0 keeps its retention through a restore, until its owner chooses',
  async (t) => {
    const at = unpack(t, 'd680f812/chat-lora');
    const directory = at('peer');
    // As 0.7.0 did, this adds the later tables and records no retention.
    openStore({ directory }).close();
    await startAndStop(directory, { archive: false });
    await backUp({ directory, file: at('backup') });
    renameSync(directory, at('lost'));
    await restore({ directory, file: at('backup') });
    assert.deepEqual(await lostWithAge(directory), []);
    assert.match(await statusText(directory), /retention full/);
    await startAndStop(directory, { retention: 'bounded' });
    await startAndStop(directory);
    assert.deepEqual(await lostWithAge(directory), ['blobs', 'metrics']);
  },
);

virtualTest('a directory of 0.7.0 stays bounded, and status names the limits', async (t) => {
  const directory = unpack(t, '69b4345f/table')('peer');
  await startAndStop(directory);
  assert.deepEqual(await lostWithAge(directory), ['blobs', 'metrics']);
  assert.match(
    await statusText(directory),
    /bounded: keeps [\d,]+ blobs.* 2,048 rounds.* 1.07 GB of the ledger/,
  );
  await startAndStop(directory, { retention: 'full' });
  assert.deepEqual(await lostWithAge(directory), []);
});

for (const archive of ['cf2d5aa2/classifier', '001c173b/open'])
  virtualTest(`${archive} stays bounded`, async (t) => {
    const directory = unpack(t, archive)('peer');
    await startAndStop(directory);
    assert.deepEqual(await lostWithAge(directory), ['blobs', 'metrics']);
  });

virtualTest('an amendment prunes earlier runs only under a bounded retention', async (t) => {
  const directory = unpack(t, '69b4345f/amended')('peer');
  const [run, store] = [await settingsOf(directory), openStore({ directory })];
  const kept = ['full', 'bounded'].map((retention) => {
    store.putRetention(retention);
    pruneEarlierRuns(store, run, { rounds: 1, bytes: 1 });
    return store.chainEntries(1, 4).length === 4;
  });
  store.close();
  assert.deepEqual(kept, [true, false]);
});

virtualTest('an archive thins nothing', async (t) =>
  assert.deepEqual(await lostWithAge(temporaryFolder(t), Number.POSITIVE_INFINITY), []),
);

virtualTest('an archive that is stopped before it has entered its run stays one', async (t) => {
  const directory = temporaryFolder(t);
  const config = { directory, ...loopback, role: 'observer', archive: true };
  const known = openStore({ directory: unpack(t, '69b4345f/table')('peer'), readOnly: true });
  const { runId } = known;
  known.close();
  await (await createPeer({ runId, config })).stop();
  const store = openStore({ directory, readOnly: true });
  const { archive } = savedConfig(store);
  store.close();
  assert.equal(archive, true);
});
