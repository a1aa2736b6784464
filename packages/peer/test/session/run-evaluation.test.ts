import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { exampleRun, nameBlob, type PeerId, parseRunConfig } from '@murmuration/base';
import { encodeSet } from '@murmuration/datasets';
import type { Engine } from '@murmuration/engine';
import type { Evaluations } from '@murmuration/protocol';
import { openStore } from '@murmuration/store';
import { knownResults, type PeerEvent } from '../../src/index.ts';
import { RunEvaluation } from '../../src/session/run-evaluation.ts';

const file = encodeSet({ kind: 'text', items: [{ text: 'a text' }] });
const { cid } = nameBlob(file);

/** A voter whose engine answers when the test lets it. */
async function voterOf(t: TestContext) {
  const directory = mkdtempSync(join(tmpdir(), 'murmuration-evaluation-'));
  const store = openStore({ directory });
  t.after(() => {
    store.close();
    rmSync(directory, { recursive: true });
  });
  await store.putBlob(cid, file);
  const self = store.identity.peer;
  const run = parseRunConfig({
    ...exampleRun,
    protocol: 5,
    founders: [self],
    evaluation: {
      every: 10,
      sets: [{ name: 'texts', kind: 'text', file: cid, bytes: file.length, limit: { atMost: 5 } }],
    },
  });
  const events: PeerEvent[] = [];
  const state = { trains: true };
  const waiting: PromiseWithResolvers<readonly { value: number; items: number }[]>[] = [];
  const view = {
    voters: [self] as readonly PeerId[],
    evaluations: undefined as Evaluations | undefined,
    end: { rounds: 45, number: 0, height: 0 },
    final: { block: cid, height: 0, stateRoot: new Uint8Array() },
  };
  const engine = {
    evaluateSets() {
      waiting.push(Promise.withResolvers());
      return waiting.at(-1)?.promise;
    },
    async snapshot() {
      const path = join(directory, 'state');
      writeFileSync(path, 'θ');
      return { path };
    },
  } as unknown as Engine;
  const evaluation = new RunEvaluation(
    { run, self },
    {
      engine,
      store,
      signal: new AbortController().signal,
      trains: () => state.trains,
      view: () => view,
      onEvent: (one) => events.push(one),
    },
  );
  const answer = async (value: number): Promise<void> => {
    waiting.shift()?.resolve([{ value, items: 1 }]);
    await new Promise((resolve) => setImmediate(resolve));
  };
  return { self, state, store, view, events, waiting, evaluation, answer };
}

test('RunEvaluation measures what is due, one state at a time, and the last one in any case', async (t) => {
  const { evaluation, waiting, answer, state, store, view } = await voterOf(t);
  for (const height of [9, 10, 20]) await evaluation.settled({ height });
  assert.equal(waiting.length, 1, 'round 20 came while round 10 was measured');
  assert.equal(evaluation.unsaid(), null);
  await answer(7);
  assert.deepEqual(evaluation.unsaid(), { height: 10, values: [7] });
  assert.ok(store.evaluatedState(10));
  await evaluation.settled({ height: 45 });
  await answer(6);
  assert.equal(evaluation.unsaid(), null, 'the run asks for nothing of round 45');
  await evaluation.settled({ height: 30 });
  await answer(5);
  state.trains = false;
  await evaluation.settled({ height: 40 });
  assert.equal(waiting.length, 0, 'a peer that rests measures nothing');
  state.trains = true;
  view.voters = [];
  await evaluation.settled({ height: 40 });
  assert.equal(waiting.length, 0, 'nor does one that does not vote');
});

test('RunEvaluation says what it found until the ledger has it, and tells what members agreed on', async (t) => {
  const { self, evaluation, answer, view, events, store } = await voterOf(t);
  await evaluation.settled({ height: 10 });
  await answer(7);
  view.evaluations = { reports: [], agreed: [] };
  assert.deepEqual([evaluation.unsaid()?.height, evaluation.unsaid()?.height], [10, 10]);
  view.evaluations = { reports: [{ peer: self, height: 10, values: [7] }], agreed: [] };
  assert.equal(evaluation.unsaid(), null);
  evaluation.look();
  assert.deepEqual(knownResults(store).waiting, { height: 10, peers: [self] });
  view.evaluations = { reports: [], agreed: [{ height: 10, values: [7] }] };
  evaluation.look();
  evaluation.look();
  assert.deepEqual(events, [
    {
      kind: 'evaluated',
      round: 10,
      results: [{ name: 'texts', kind: 'text', limit: { atMost: 5 }, value: 7, isBeyond: true }],
      isHeld: true,
      wasHeld: false,
    },
  ]);
  assert.equal(evaluation.unsaid(), null);
});

test('RunEvaluation keeps the states whose results are not agreed on yet', async (t) => {
  const { self, evaluation, answer, view, store } = await voterOf(t);
  for (const height of [10, 20, 30]) {
    await evaluation.settled({ height });
    await answer(7);
    view.evaluations = { reports: [{ peer: self, height: 10, values: [7] }], agreed: [] };
  }
  assert.ok([10, 20, 30].every((height) => store.evaluatedState(height)));
});

test('RunEvaluation measures the rounds that voters of other speeds measure, too', async (t) => {
  for (const took of [15, 25, 35]) {
    const { evaluation, waiting, answer, view } = await voterOf(t);
    view.end.rounds = 1_000;
    const measured: number[] = [];
    let since = 0;
    for (let height = 1; height <= 330; height++) {
      view.final.height = height;
      if (waiting.length > 0 && height - since >= took) await answer(7);
      const before = waiting.length;
      await evaluation.settled({ height });
      if (waiting.length > before) {
        since = height;
        measured.push(height);
      }
    }
    assert.ok(
      [80, 160, 240, 320].every((height) => measured.includes(height)),
      `${took}: ${measured}`,
    );
  }
});

test('RunEvaluation goes on where it cannot measure, and says why', async (t) => {
  const { evaluation, waiting, events } = await voterOf(t);
  await evaluation.settled({ height: 10 });
  waiting.shift()?.reject(new Error('no logits'));
  await new Promise((resolve) => setImmediate(resolve));
  assert.deepEqual(events, [{ kind: 'not-evaluated', round: 10, reason: 'no logits' }]);
  await evaluation.settled({ height: 20 });
  assert.equal(waiting.length, 1);
});
