import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import type { Engine, Evaluation } from '@murmuration/engine';
import type { BlockId } from '@murmuration/protocol';
import { openStore, type Store } from '@murmuration/store';
import { temporaryFolder } from '../../../../test/temporary-folder.ts';
import { measuredCurve, parsePeerConfig } from '../../src/index.ts';
import { HeldOutLoss } from '../../src/session/held-out-loss.ts';

/** With a store of its own. `kept` lists the rounds whose state was kept as the best. */
function heldOutOf(
  t: TestContext,
  evaluate: Engine['evaluate'],
  stopping: ConstructorParameters<typeof HeldOutLoss>[0]['stopping'],
  studies = false,
): { readonly heldOut: HeldOutLoss; readonly store: Store; readonly kept: readonly number[] } {
  t.after(() => store.close());
  const directory = temporaryFolder(t);
  const store = openStore({ directory });
  const kept: number[] = [];
  t.mock.method(
    store,
    'keepBestState',
    async ({ round }: { readonly round: number }) => void kept.push(round),
  );
  const heldOut = new HeldOutLoss({
    engine: { evaluate, snapshot: async () => ({}) as Awaited<ReturnType<Engine['snapshot']>> },
    store,
    config: parsePeerConfig({ directory, data: ['data'] }),
    stopping,
    studies,
    onEvent: () => undefined,
  });
  return { heldOut, store, kept };
}

test('HeldOutLoss adds a few early points, which are not due, and never takes round 0 for the best', async (t) => {
  // Training makes this model worse.
  const evaluate: Engine['evaluate'] = async (options) =>
    ({ loss: options?.parameters === 'initial' ? 1 : 2, bytes: 10 }) as Evaluation;
  const stopping = { isValidationDue: false, validationRows: undefined };
  const { heldOut, store, kept } = heldOutOf(t, evaluate, stopping);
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

test('HeldOutLoss adds no early points for a latecomer in a run with early stopping', async (t) => {
  const evaluate: Engine['evaluate'] = async () => ({ loss: 1, bytes: 10 }) as Evaluation;
  const stopping = { isValidationDue: false, validationRows: undefined };
  const { heldOut, store } = heldOutOf(t, evaluate, stopping);
  for (let round = 60; round <= 100; round++) {
    stopping.isValidationDue = round % 25 === 0;
    await heldOut.settled('block' as BlockId, round, false);
  }
  assert.deepEqual(
    measuredCurve(store).rounds.map(({ round }) => round),
    [0, 75, 100],
  );
});

test('HeldOutLoss takes no quiz for sizing or for early points in a run of fixed length', async (t) => {
  let quizzes = 0;
  t.mock.method(performance, 'now', () => 5_000 * quizzes);
  const evaluate = async () => ({ loss: 1 / ++quizzes, bytes: 10 });
  const { heldOut, store } = heldOutOf(t, evaluate, undefined, true);
  for (let round = 1; round <= 9; round++) await heldOut.settled('block', round, round === 9);
  assert.deepEqual([quizzes, measuredCurve(store).rounds.map(({ round }) => round)], [2, [0, 9]]);
});

test('HeldOutLoss validates a classifier on a number of rows, however large they are', async (t) => {
  const rowBytes = 150_000;
  const rows: number[] = [];
  const evaluate: Engine['evaluate'] = async (options) => {
    rows.push(Math.max(1, Math.floor((options?.bytesMax ?? 0) / rowBytes)));
    return { loss: 1, bytes: (rows.at(-1) ?? 0) * rowBytes } as Evaluation;
  };
  const { heldOut } = heldOutOf(t, evaluate, { isValidationDue: true, validationRows: 512 });
  await heldOut.settled('block' as BlockId, 1, false);
  assert.equal(rows.at(-1), 512);
});
