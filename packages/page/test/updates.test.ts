import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { textModel } from '@murmuration/peer';
import { found, watchRun } from '@murmuration/run';
import { openStore } from '@murmuration/store';
import { type Update, Updates } from '../src/updates.ts';

for (const order of [
  [0, 1, 2],
  [1, 2, 0, 3],
])
  test(`Updates sends each measurement once, when they come in the order ${order}`, async (t) => {
    const directory = mkdtempSync(join(tmpdir(), 'murmuration-updates-'));
    await found({
      directory,
      name: 'ours',
      model: textModel({ context: 32, width: 32, layers: 1, heads: 2 }),
    });
    const store = openStore({ directory });
    const updates = new Updates(await watchRun(directory), {
      own: { does: [], store: directory },
      onFault: assert.ifError,
    });
    t.after(() => {
      updates.close();
      store.close();
      rmSync(directory, { recursive: true, force: true });
    });
    const sent: Update[] = [];
    updates.add({ send: (update) => sent.push(update) }, t.signal);
    assert.equal(sent[0]?.picture && 'summary' in sent[0].picture, false);
    for (const [index, round] of order.entries()) {
      store.putMetric({ height: round, name: 'held-out', value: 5 - round, timeMs: 1 });
      store.putMetric({ height: round, name: 'held-out-sample', value: 7, timeMs: 1 });
      updates.tellAll();
      updates.tellAll();
      const points = order.slice(0, index + 1).map((round) => ({ round, loss: 5 - round }));
      assert.deepEqual(
        sent.flatMap(({ curves }) => curves?.heldOut ?? []),
        points,
      );
      assert.deepEqual(
        sent.findLast(({ sets }) => sets)?.sets?.[0]?.common,
        points.toSorted((a, b) => a.round - b.round),
      );
    }
  });
