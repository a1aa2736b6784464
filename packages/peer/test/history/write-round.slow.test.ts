import assert from 'node:assert/strict';
import { cpSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { DatabaseSync } from 'node:sqlite';
import { test } from 'node:test';
import { decodeRunConfig, encodeRunConfig, nameBlob, runIdOf } from '@murmuration/base';
import { readLedgerEntry } from '@murmuration/protocol';
import { importBlob, openStore } from '@murmuration/store';
import { writeRound } from '../../src/history/read-round.ts';
import { createPeer } from '../../src/index.ts';
import { collectEvents, createTinyRun, loopback } from '../tiny-run.ts';

test('writeRound', { timeout: 240_000 }, async (t) => {
  const tiny = await createTinyRun({ rounds: 10, steps: 1, snapshotEvery: 4 });
  const directory = tiny.store(0);
  const { onEvent, until } = collectEvents();
  const peer = await createPeer({ config: { directory, data: [tiny.text], ...loopback } }, { onEvent });
  const store = openStore({ directory, readOnly: true });
  t.after(async () => {
    await peer.stop();
    store.close();
    tiny.remove();
  });
  await until('ended');
  const blocks = [...store.everyEntry()].map(({ bytes }) => readLedgerEntry(bytes, tiny.runId));
  const path = `${tiny.directory}/round`;
  async function assertExact(round: number): Promise<void> {
    assert.equal(await writeRound(store, round, path), blocks[round - 1].tensors);
    assert.equal(nameBlob(readFileSync(path)).cid, blocks[round - 1].tensors);
  }

  await t.test('rebuilds every round beside the running peer', async () => {
    for (const { height } of blocks) await assertExact(height);
  });
  await peer.stop();
  rmSync(store.bestState()?.path ?? path);

  await t.test('refuses what is no round', async () => {
    for (const round of [11, -1, 1.5, Number.NaN])
      await assert.rejects(writeRound(store, round, path), {
        code: 'no-round',
        message: /rounds: 0 to 10\.$/,
      });
  });

  await t.test('reaches the rounds before an amendment, but none that it rolled back', async () => {
    cpSync(directory, tiny.store(1), { recursive: true });
    const moved = openStore({ directory: tiny.store(1) });
    try {
      const tensors = await writeRound(moved, 4, path);
      await importBlob(moved, { path });
      const follows = {
        run: tiny.runId,
        origin: tiny.runId,
        height: 11,
        block: blocks[9].id,
        tensors,
        state: '',
        back: 4,
        skipped: 7,
        excluded: [],
      };
      const run = { ...decodeRunConfig(await moved.getBlob(tiny.runId)), protocol: 7, rounds: 20, follows };
      await moved.putBlob(runIdOf(run), encodeRunConfig(run));
      moved.moveTo({ runId: runIdOf(run), height: 11, keptRound: 4, lapsed: [] });
      moved.forgetRounds(4);
      assert.equal(await writeRound(moved, 3, path), blocks[2].tensors);
      assert.equal(await writeRound(moved, 11, path), tensors);
      await assert.rejects(writeRound(moved, 8, path), /rounds: 0 to 4, 11\.$/);
    } finally {
      moved.close();
    }
  });

  await t.test('replays past a damaged snapshot', async () => {
    const snapshot = store.blobPath(blocks[7].tensors);
    writeFileSync(snapshot, readFileSync(snapshot).fill(1, 0, 4));
    await assertExact(8);
  });

  await t.test('lists the rounds that a pruned delta leaves', async () => {
    rmSync(store.blobPath(blocks[1].contributions[0].blob));
    await assert.rejects(writeRound(store, 3, path), /rounds: 0 to 1, 4 to 10\.$/);
  });

  await t.test('needs no ledger entry for a snapshot', async () => {
    const database = new DatabaseSync(`${directory}/ledger.sqlite`);
    database.exec('DELETE FROM entries WHERE height < 9');
    database.close();
    await assertExact(4);
  });
});
