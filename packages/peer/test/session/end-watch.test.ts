import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import type { PeerId } from '@murmuration/base';
import type { FullEngine } from '@murmuration/engine';
import type { ReplicaEvent, ReplicaView } from '@murmuration/protocol';
import { openStore } from '@murmuration/store';
import { systemClock } from '../../src/clock.ts';
import { readCommand } from '../../src/commands/commands.ts';
import { type PeerEvent, parsePeerConfig, writeCommand } from '../../src/index.ts';
import { putOutcome } from '../../src/outcome.ts';
import { EndWatch } from '../../src/session/end-watch.ts';
import { createRestingEngine } from '../../src/session/resting-engine.ts';

test('EndWatch requests another end once, and reports if the founders have moved it meanwhile', async (t) => {
  const directory = mkdtempSync(join(tmpdir(), 'murmuration-watch-'));
  const store = openStore({ directory });
  t.after(() => {
    store.close();
    rmSync(directory, { recursive: true, force: true });
  });
  const voters = ['a', 'b', 'c'] as PeerId[];
  let end = { rounds: 100, number: 0, height: 0 };
  const posted: ReplicaEvent[] = [];
  const told: PeerEvent[] = [];
  const config = parsePeerConfig({ directory });
  const watch = new EndWatch(
    { config, run: { quorum: 'crash' }, measures: false },
    {
      store,
      clock: systemClock,
      resting: createRestingEngine(systemClock, {} as FullEngine, () =>
        Promise.reject(new Error('nobody calls it')),
      ),
      view: () => ({ phase: 'running', voters, end, endings: [] }) as unknown as ReplicaView,
      post: (event) => posted.push(event),
      onEvent: (event) => told.push(event),
    },
  );
  writeCommand(directory, 'ending', { rounds: 300, number: 0 });
  const wanted = readCommand(directory, 'ending');
  await watch.look(wanted);
  await watch.look(wanted);
  assert.deepEqual(posted, [{ kind: 'end', rounds: 300, number: 0 }], 'once');

  end = { rounds: 200, number: 1, height: 50 };
  await watch.look(wanted);
  await watch.look(wanted);
  assert.deepEqual(told, [{ kind: 'end-stays', wanted: 300, rounds: 200, peers: [] }], 'it is void');
});

test('EndWatch tells of convergence once, and again when a late delta has made one more round', async (t) => {
  const directory = mkdtempSync(join(tmpdir(), 'murmuration-watch-'));
  const store = openStore({ directory });
  t.after(() => {
    store.close();
    rmSync(directory, { recursive: true, force: true });
  });
  const told: PeerEvent[] = [];
  const head = { height: 37 };
  const end = { rounds: 100, number: 0, height: 0 };
  const view = { phase: 'running', converged: true, head, final: head, waiting: [], end, endings: [] };
  const engine = { pid: 1, close: async () => undefined } as unknown as FullEngine;
  const watch = new EndWatch(
    { config: parsePeerConfig({ directory }), run: { quorum: 'crash' }, measures: false },
    {
      store,
      clock: systemClock,
      resting: createRestingEngine(systemClock, engine, async () => engine),
      view: () => view as unknown as ReplicaView,
      post: () => undefined,
      keepResult: () => new Promise(setImmediate),
      onEvent: (event) => told.push(event),
    },
  );
  for (head.height of [37, 37, 38, 38]) await Promise.all([watch.look(undefined), watch.look(undefined)]);
  assert.deepEqual(
    told,
    [37, 38].map((round) => ({ kind: 'converged', round })),
  );
});

test('createRestingEngine begins another process for the next call, and keeps the order of calls', async () => {
  const calls: string[] = [];
  const engineOf = (name: string): FullEngine =>
    ({
      settle: async (block: string) => void calls.push(`${name} settle ${block}`),
      memory: async () => 5,
      close: async () => void calls.push(`${name} close`),
    }) as unknown as FullEngine;
  let begun = 0;
  const { engine, restAfter } = createRestingEngine(systemClock, engineOf('first'), async () => {
    await new Promise(setImmediate);
    return engineOf(`engine ${++begun}`);
  });
  await engine.settle('1' as never);
  await restAfter(60_000);
  assert.equal(await engine.memory(), 5, 'it was called just before');
  await restAfter(0);
  assert.equal(await engine.memory(), 0);
  await engine.pause();
  assert.equal(begun, 0, 'nobody needs an engine for that');
  await Promise.all([engine.settle('2' as never), engine.settle('3' as never)]);
  await engine.settle('4' as never);
  await engine.close();
  assert.deepEqual(calls, [
    ...['first settle 1', 'first close', 'engine 1 settle 2', 'engine 1 settle 3', 'engine 1 settle 4'],
    'engine 1 close',
  ]);
});

for (const [kind, quizzed, expected] of [
  ['converged', 5, ['measuring', 'kept', 'quiz', 'rest', 'converged', 'rest', 'converged']],
  ['converged', 8, ['measuring', 'kept', 'rest', 'converged', 'rest', 'converged']],
  ['ended', 9, ['measuring', 'kept', 'ended', 'ended']],
] as const)
  test(`EndWatch measures the outcome before "${kind}" and not after a restart, with a quiz in round ${quizzed} of 9`, async (t) => {
    const directory = mkdtempSync(join(tmpdir(), 'murmuration-watch-'));
    const store = openStore({ directory });
    t.after(() => {
      store.close();
      rmSync(directory, { recursive: true, force: true });
    });
    putOutcome(store, 'recall', 0, 0);
    putOutcome(store, 'recall', quizzed, 0.75);
    const calls: string[] = [];
    const call = (name: string, result?: unknown) => async () => calls.push(name) && result;
    const engine = {
      pid: 1,
      close: call('rest'),
      evaluateKept: call('kept', 0.5),
      evaluate: call('quiz', { recall: 0.75 }),
    };
    const head = { height: 9 };
    const end = { rounds: 9, number: 0, height: 0 };
    const view = {
      phase: kind === 'ended' ? kind : 'running',
      converged: true,
      head,
      final: head,
      waiting: [],
      end,
      endings: [],
    };
    for (const _ of ['start', 'restart']) {
      const watch = new EndWatch(
        {
          config: parsePeerConfig({ directory, data: ['notes'] }),
          run: { fineTuning: { replay: 1 } },
          measures: true,
        },
        {
          store,
          clock: systemClock,
          resting: createRestingEngine(systemClock, engine, async () => engine),
          view: () => view,
          onEvent: (event) => calls.push(event.kind),
        },
      );
      if (kind === 'ended') watch.tellEnded({ kind });
      await Promise.all([watch.look(undefined), watch.look(undefined)]);
      await watch.look(undefined);
      assert.deepEqual(watch.outcome, {
        recall: { round: quizzed === 8 ? 8 : 9, share: 0.75, before: 0 },
        kept: { round: 9, share: 0.5 },
      });
    }
    assert.deepEqual(calls, expected);
  });
