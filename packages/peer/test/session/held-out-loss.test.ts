import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import type { Engine } from '@murmuration/engine';
import type { Evaluation } from '@murmuration/evaluator';
import type { BlockId } from '@murmuration/protocol';
import { openStore } from '@murmuration/store';
import { measuredCurve, parsePeerConfig } from '../../src/index.ts';
import { HeldOutLoss } from '../../src/session/held-out-loss.ts';

test('HeldOutLoss adds a few early points, which are not due, and never takes round 0 for the best', async (t) => {
  const directory = mkdtempSync(join(tmpdir(), 'murmuration-held-out-'));
  const store = openStore({ directory });
  t.after(() => {
    store.close();
    rmSync(directory, { recursive: true, force: true });
  });
  const kept: number[] = [];
  t.mock.method(
    store,
    'keepBestState',
    async ({ round }: { readonly round: number }) => void kept.push(round),
  );
  // Training makes this model worse.
  const evaluate: Engine['evaluate'] = async (options) =>
    ({ loss: options?.parameters === 'initial' ? 1 : 2, bytes: 10 }) as Evaluation;
  const stopping = { isValidationDue: false };
  const heldOut = new HeldOutLoss({
    engine: { evaluate, snapshot: async () => ({}) as Awaited<ReturnType<Engine['snapshot']>> },
    store,
    config: parsePeerConfig({ directory, data: ['text'] }),
    stopping,
    onEvent: () => undefined,
  });
  const due: number[] = [];
  for (let round = 1; round <= 600; round++) {
    stopping.isValidationDue = round % 200 === 0;
    if ((await heldOut.settled('block' as BlockId, round, false)) === 'due') due.push(round);
  }
  assert.deepEqual(due, [200, 400, 600]);
  assert.deepEqual(
    measuredCurve(store).rounds.map(({ round }) => round),
    [0, 1, 2, 4, 8, 16, 32, 64, ...due],
  );
  assert.deepEqual([heldOut.status?.best.round, kept[0]], [1, 1]);
});

test('HeldOutLoss validates a classifier on a number of rows, however large they are', async (t) => {
  const directory = mkdtempSync(join(tmpdir(), 'murmuration-held-out-'));
  const store = openStore({ directory });
  t.after(() => {
    store.close();
    rmSync(directory, { recursive: true, force: true });
  });
  t.mock.method(store, 'keepBestState', async () => undefined);
  const rowBytes = 150_000;
  const rows: number[] = [];
  const evaluate: Engine['evaluate'] = async (options) => {
    rows.push(Math.max(1, Math.floor((options?.bytesMax ?? 0) / rowBytes)));
    return { loss: 1, bytes: (rows.at(-1) ?? 0) * rowBytes } as Evaluation;
  };
  const heldOut = new HeldOutLoss({
    engine: { evaluate, snapshot: async () => ({}) as Awaited<ReturnType<Engine['snapshot']>> },
    store,
    config: parsePeerConfig({ directory, data: ['images'] }),
    stopping: { isValidationDue: true, validationRows: 512 },
    onEvent: () => undefined,
  });
  await heldOut.settled('block' as BlockId, 1, false);
  assert.equal(rows.at(-1), 512);
});
