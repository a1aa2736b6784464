import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { decodeRunConfig, nameVector, type PeerId } from '@murmuration/base';
import { openStore } from '@murmuration/store';
import { virtualTest } from '../../../test/virtual-test.ts';
import { createPeer, knownEnd, measuredRounds, openOffline, writeCommand } from '../src/index.ts';
import { endWithoutProgress } from '../src/session/run-end.ts';
import { createStage } from './stage.ts';
import { loopback } from './tiny-run.ts';

/** What a folder's peer has measured, and the state that it keeps. */
function lookInto(directory: string) {
  const store = openStore({ directory, readOnly: true });
  const [rounds, best] = [measuredRounds(store), store.bestState()];
  store.close();
  return { rounds, best };
}

virtualTest('a peer measures the common model on held-out data, and keeps the best state', async (t) => {
  const { run, start } = await createStage(t, { rounds: 12 });
  const { peer, until } = await start();
  await until(() => peer.status().heldOut?.round === 12);
  const { heldOut } = peer.status();
  await peer.stop();
  const { rounds, best } = lookInto(run.store(0));
  const lowest = Math.min(...rounds.map(({ loss }) => loss));
  assert.ok(lowest > 0 && lowest < 6, `${lowest}`);
  assert.deepEqual([best?.loss, heldOut?.best.loss], [lowest, lowest]);
  assert.equal(best?.round, rounds.find(({ loss }) => loss === lowest)?.round);
  const bytes = new Uint8Array(readFileSync(best?.path ?? ''));
  assert.equal(nameVector(new Float32Array(bytes.buffer)).cid, best?.tensors);
  assert.equal(readdirSync(run.store(0)).filter((name) => name.startsWith('best-')).length, 1);
  const offline = await openOffline({ directory: run.store(0) });
  const { bitsPerByte = 0 } = await offline.engine.evaluate({ data: [run.text] }).finally(offline.close);
  const [last, all] = [rounds.at(-1)?.loss ?? 0, bitsPerByte * Math.LN2];
  assert.ok(Math.abs(all - last) < 0.35, `${all} on all held-out text, ${last} on the sample`);
});

test('a run that has ended goes on, with an engine that had no process', { timeout: 240_000 }, async (t) => {
  const { run, start } = await createStage(t, { rounds: 3, founders: 2 });
  const first = await start();
  const second = await start({ bootstrap: first.peer.addresses() }, 1);
  await Promise.all([first.hasEndedAt(3), second.hasEndedAt(3)]);
  await first.until(() => first.peer.status().memory.engine > 0);
  await first.until(() => first.peer.status().memory.engine === 0);
  writeCommand(run.store(1), 'ending', { rounds: 8, number: 0 });
  await Promise.all([first.hasEndedAt(8), second.hasEndedAt(8)]);
  assert.equal(first.peer.status().stateRoot, second.peer.status().stateRoot);
  assert.equal(first.peer.status().rounds, 8);
  const told = first.events.flatMap((event) => (event.kind === 'ended' ? [event.round] : []));
  assert.deepEqual(told, [3, 8]);
  const trained = first.events.flatMap((event) => (event.kind === 'contributed' ? [event.round] : []));
  assert.ok(Math.max(...trained) > 4, `contributions to the rounds ${trained}`);
  await first.peer.stop();
  const store = openStore({ directory: run.store(0), readOnly: true });
  const settings = decodeRunConfig((await store.getBlob(run.runId)) as Uint8Array);
  assert.deepEqual(knownEnd(store, settings), { rounds: 8, number: 1, height: 4, wanted: [] });
  store.close();
});

test('endWithoutProgress waits for a better round, and says what other founders say', () => {
  const founder = 'someone' as PeerId;
  const end = { rounds: 1_000, number: 0, height: 0 };
  const nobody = { end, endings: [] };
  assert.equal(endWithoutProgress(50, { round: 149, best: 100 }, nobody), undefined);
  assert.equal(endWithoutProgress(50, { round: 150, best: 100 }, nobody), 158);
  const extended = { end: { ...end, height: 120 }, endings: [] };
  assert.equal(
    endWithoutProgress(50, { round: 169, best: 100 }, extended),
    undefined,
    'it was extended at 120',
  );
  assert.equal(endWithoutProgress(50, { round: 170, best: 100 }, extended), 178);
  const said = (rounds: number) => ({ end, endings: [{ founder, number: 1, rounds }] });
  assert.equal(endWithoutProgress(50, { round: 150, best: 100 }, said(154)), 154);
  assert.equal(endWithoutProgress(50, { round: 150, best: 100 }, said(151)), 158, 'too late for that');
  assert.equal(endWithoutProgress(50, { round: 995, best: 100 }, nobody), undefined, 'it ends before');
});

virtualTest('patience is refused where it could do nothing', async (t) => {
  const { run, start } = await createStage(t, { rounds: 400 });
  const config = { directory: run.store(0), ...loopback, patience: 5 };
  await assert.rejects(createPeer({ config: { ...config, role: 'observer' } }), {
    code: 'bad-settings',
    message: /a peer that trains/,
  });
  const founder = await start();
  const directory = join(run.directory, 'guest');
  const guest = await start({ directory, patience: 5, bootstrap: founder.peer.addresses() });
  await assert.rejects(guest.peer.finished, { code: 'bad-settings', message: /only founders/ });
});
