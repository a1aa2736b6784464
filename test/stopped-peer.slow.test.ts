/** Whatever opens the data directory of a stopped peer gets the round that `status` shows. */
import assert from 'node:assert/strict';
import { cpSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { after, before, test } from 'node:test';
import { type Cid, decodeRunConfig, nameVector } from '@murmuration/base';
import { checkpointPosition } from '@murmuration/engine';
import { parametersOf, readModel } from '@murmuration/graph';
import { blocksAfter, createPeer, openOffline, type Peer, textModel } from '@murmuration/peer';
import { readLedgerEntry } from '@murmuration/protocol';
import {
  backUp,
  exportModel,
  openCommonModel,
  openNewestModel,
  restore,
  saveModel,
  statusOf,
} from '@murmuration/run';
import { openStore } from '@murmuration/store';
import { createTinyRun, loopback } from '../packages/peer/test/tiny-run.ts';

const tiny = await createTinyRun({ rounds: 100 });
const directory = tiny.store(0);
const round = 4;
const isCheckpoint = (path: string): boolean => /(engine|checkpoint-\d)$/.test(path);

// Whether a stop comes before the engine has applied the last round is a race: the earlier checkpoint decides it.
before(async () => {
  const [engine, earlier] = [join(directory, 'engine'), join(tiny.directory, 'earlier')];
  const stopped = Promise.withResolvers<void>();
  const peer: Peer = await createPeer({ config: { directory, data: [tiny.text], ...loopback } });
  peer.on((event) => {
    if (event.kind !== 'certified') return;
    if (event.round === round - 1) cpSync(engine, earlier, { recursive: true, filter: isCheckpoint });
    if (event.round === round) stopped.resolve(peer.stop());
  });
  await stopped.promise;
  rmSync(engine, { recursive: true });
  renameSync(earlier, engine);
  assert.equal((await statusOf(directory)).round, round);
});
after(() => tiny.remove());

async function assertExportsNewest(from: string): Promise<void> {
  const file = `${from}.onnx`;
  assert.equal((await exportModel({ directory: from, file })).round, round);
  const { initializers } = readModel(readFileSync(file)).graph;
  const values = parametersOf(textModel({ context: 32, width: 32, layers: 1, heads: 2 }).graph).flatMap(
    ({ name }) => Array.from(initializers.find((tensor) => tensor.name === name)?.data as Float32Array),
  );
  const store = openStore({ directory: from, readOnly: true });
  const { tensors } = readLedgerEntry(store.entries(round, 1)[0]?.bytes as Uint8Array, tiny.runId);
  store.close();
  assert.equal(nameVector(Float32Array.from(values)).cid, tensors);
}

test('exportModel writes the parameters of the last certified round', () => assertExportsNewest(directory));

test('saveModel and openNewestModel have the last certified round', async () => {
  const { stateRoot } = await statusOf(directory);
  const saved = await saveModel({ directory, path: join(tiny.directory, 'model'), kind: 'transformers' });
  const model = await openNewestModel({ directory });
  const ready = await model.newest().finally(() => model.close());
  for (const found of [saved, ready]) assert.deepEqual([found.round, found.stateRoot], [round, stateRoot]);
});

test('saveModel has the last certified round while another owner has the data directory', async (t) => {
  const owner = openStore({ directory });
  t.after(() => owner.close());
  assert.equal((await statusOf(directory)).pid, process.pid);
  const saved = await saveModel({ directory, path: join(tiny.directory, 'model'), kind: 'transformers' });
  assert.equal(saved.round, round);
});

test('readers that have a data directory open at the same time all have the last certified round', async (t) => {
  const first = await openOffline({ directory });
  t.after(() => first.close());
  assert.equal(first.round, round);
  await assertExportsNewest(directory);
});

test('a reader that follows the model does not fall back to the checkpoint when another reader comes', async (t) => {
  const common = await openCommonModel(directory);
  t.after(() => common.close());
  assert.equal(common.newest().height, round);
  const other = openStore({ directory });
  t.after(() => other.close());
  assert.equal(common.newest().height, round);
});

test('a restored backup exports the last certified round', async () => {
  const [file, restored] = [join(tiny.directory, 'peer.murmur'), join(tiny.directory, 'restored')];
  await backUp({ directory, file });
  await restore({ file, directory: restored });
  await assertExportsNewest(restored);
});

test('saveModel writes the round before a delta that is damaged, and names that round', async () => {
  const damaged = join(tiny.directory, 'damaged');
  cpSync(directory, damaged, { recursive: true });
  const store = openStore({ directory: damaged, readOnly: true });
  const { contributions } = readLedgerEntry(store.entries(round, 1)[0]?.bytes as Uint8Array, tiny.runId);
  writeFileSync(store.blobPath(contributions[0]?.blob as Cid) as string, 'damaged');
  store.close();
  const saved = await saveModel({ directory: damaged, path: join(damaged, 'model'), kind: 'transformers' });
  assert.equal(saved.round, round - 1);
});

test('exportModel leaves out a block that the engine has applied and the ledger lacks', async () => {
  const ahead = join(tiny.directory, 'ahead');
  cpSync(directory, ahead, { recursive: true });
  const certified = checkpointPosition(join(ahead, 'engine'), tiny.runId)?.height as number;
  const store = openStore({ directory: ahead, readOnly: true });
  const run = decodeRunConfig((await store.getBlob(tiny.runId)) as Uint8Array);
  const [next] = blocksAfter(store, { run, runId: tiny.runId }, certified);
  const blob = next?.execution.inputs[0]?.blob;
  assert.ok(next && blob);
  const deltas = new Map([[blob, (await store.getBlob(blob)) as Uint8Array]]);
  store.close();
  const ledger = new DatabaseSync(join(ahead, 'ledger.sqlite'));
  ledger.prepare('DELETE FROM entries WHERE height > ?').run(certified);
  ledger.close();
  const offline = await openOffline({ directory: ahead });
  await offline.engine.apply(next.id, next.execution, deltas, []).finally(() => offline.close());
  assert.equal(checkpointPosition(join(ahead, 'engine'), tiny.runId)?.height, certified + 1);
  assert.equal((await exportModel({ directory: ahead, file: join(ahead, 'model.onnx') })).round, certified);
});
