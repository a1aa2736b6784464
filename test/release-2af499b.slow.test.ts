import assert from 'node:assert/strict';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { type Cid, decodeRunConfig, nameBlob } from '@murmuration/base';
import { parametersOf, readModel } from '@murmuration/graph';
import { type Commands, writeCommand } from '@murmuration/peer';
import { readLedgerEntry } from '@murmuration/protocol';
import {
  backUp,
  evaluationsIn,
  exclude,
  exportModel,
  limitsOf,
  peerOf,
  removeFolder,
  restore,
  statusOf,
  verify,
} from '@murmuration/run';
import { openStore } from '@murmuration/store';
import { bounded } from './bounded.ts';
import { backupFile, privateRun, strangers, unpack } from './releases/2af499b/stores.ts';

interface Left {
  readonly round: number;
  readonly stateRoot: string;
}

async function assertVerifies(directory: string, { round, stateRoot }: Left): Promise<void> {
  const status = await statusOf(directory);
  assert.deepEqual([status.round, status.stateRoot], [round, stateRoot]);
  const verdict = await verify({ directory, parameters: true });
  assert.deepEqual(
    [verdict.fault, verdict.height, verdict.stateRoot, verdict.replayed],
    [undefined, round, stateRoot, [{ from: 1, to: round, base: 0 }]],
  );
}

/** The exported parameters have the hash that the block of this round names. */
async function assertExports(directory: string, round: number, release = false): Promise<void> {
  const file = `${directory}-${round}.onnx`;
  assert.equal((await exportModel({ directory, file, release })).round, round);
  const store = openStore({ directory, readOnly: true });
  const runId = store.runId as Cid;
  const run = decodeRunConfig((await store.getBlob(runId)) as Uint8Array);
  const graph = readModel((await store.getBlob(run.model.graph)) as Uint8Array);
  const { tensors } = readLedgerEntry(store.entries(round, 1)[0]?.bytes as Uint8Array, runId);
  store.close();
  const { initializers } = readModel(readFileSync(file)).graph;
  const values = parametersOf(graph).flatMap(({ name }) => [
    ...((initializers.find((tensor) => tensor.name === name)?.data ?? []) as Float32Array),
  ]);
  assert.equal(nameBlob(new Uint8Array(Float32Array.from(values).buffer)).cid, tensors);
}

test(
  'both founders of a run for strangers verify, and export its newest and its released round',
  bounded,
  async (t) => {
    const at = unpack(t, 'strangers-two');
    for (const directory of [at('a'), at('b')]) {
      await assertVerifies(directory, strangers);
      await assertExports(directory, strangers.round);
      const { releases = [] } = (await evaluationsIn(directory)) ?? {};
      assert.deepEqual(
        releases.map(({ round, isValid, results }) => [round, isValid, results[0]?.value]),
        [[40, true, 2_809_145]],
      );
    }
    await assertExports(at('a'), 40, true);
  },
);

test(
  'pending commands are read, changed, backed up and restored, and deleted with the directory',
  bounded,
  async (t) => {
    const at = unpack(t, 'strangers-two');
    const [directory, restored, file] = [at('a'), at('restored'), at('a.murmur')];
    const textOf = (folder: string, name: keyof Commands): string => readFileSync(join(folder, name), 'utf8');
    const releases = textOf(directory, 'releases');
    writeFileSync(join(directory, 'limits'), '{"limits":{"whenIdle":true},"paused":false}');
    writeFileSync(join(directory, 'ending'), '{"rounds":300,"number":0}');
    await limitsOf(directory, {}, true);
    const guests = [peerOf(at('guest')), peerOf(at('other'))];
    await Promise.all(guests.map((peer) => exclude({ directory, peer })));
    assert.equal(writeCommand(directory, 'exclusions', (stored = []) => stored).length, 2);
    const pending: Record<keyof Commands, string> = {
      limits: '{"limits":{"whenIdle":true},"paused":true}',
      ending: '{"rounds":300,"number":0}',
      exclusions: textOf(directory, 'exclusions'),
      releases,
    };
    await backUp({ directory, file });
    await restore({ file, directory: restored });
    for (const [name, text] of Object.entries(pending))
      assert.equal(textOf(restored, name as keyof Commands), text);
    removeFolder(directory);
    assert.equal(existsSync(directory), false);
  },
);

test('a peer with differential privacy verifies and exports', bounded, async (t) => {
  const directory = unpack(t, 'private')('peer');
  await assertVerifies(directory, privateRun);
  await assertExports(directory, privateRun.round);
});

test('its backup restores, verifies and exports', bounded, async (t) => {
  const directory = unpack(t, 'private', 'new-ledger')('restored');
  await restore({ file: backupFile, directory });
  await assertVerifies(directory, privateRun);
  await assertExports(directory, privateRun.round);
});
