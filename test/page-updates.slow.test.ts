import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { StatementSync } from 'node:sqlite';
import { test } from 'node:test';
import { watchRun } from '@murmuration/run';
import { type Update, Updates } from '../packages/page/src/updates.ts';
import { writeLongRun } from './harness/long-run.ts';

const rounds = 10_000;
const peers = 200;
const updates = 9;

test('a page sends a round of a long run of many without reading the past again', async (t) => {
  const scratch = mkdtempSync(join(tmpdir(), 'murmuration-page-updates-'));
  t.after(() => rmSync(scratch, { recursive: true, force: true }));
  const directory = join(scratch, 'long');
  const run = await writeLongRun({ directory, name: 'A long run of many', rounds, peers });
  t.after(() => run.close());
  const told: string[] = [];
  const page = new Updates(await watchRun(directory), {
    own: { does: [], store: directory },
    onFault: (error) => assert.fail(error as Error),
  });
  t.after(() => page.close());
  const leave = new AbortController();
  page.add({ send: (update) => told.push(JSON.stringify(update)) }, leave.signal);
  const { curves: past } = JSON.parse(told[0] ?? '{}') as Update;
  assert.ok((past?.rounds.length ?? rounds) < rounds / 3, 'a viewer hears of rounds that no chart can show');
  const shown = new Set(past?.rounds.map(({ round }) => round));
  assert.ok(shown.has(rounds) && past?.heldOut.every(({ round }) => shown.has(round)));
  let rows = 0;
  for (const method of ['get', 'all', 'iterate'] as const) {
    const read = StatementSync.prototype[method] as (...values: unknown[]) => unknown;
    t.mock.method(StatementSync.prototype, method, function (this: StatementSync, ...values: unknown[]) {
      const found = read.apply(this, values);
      if (method === 'iterate')
        return Iterator.from(found as Iterable<unknown>).map((row) => {
          rows++;
          return row;
        });
      rows += Array.isArray(found) ? found.length : 1;
      return found;
    });
  }
  const counts: number[] = [];
  for (let update = 0; update < updates; update++) {
    run.certify();
    told.length = 0;
    rows = 0;
    page.tellAll();
    const { picture, curves } = JSON.parse(told[0] ?? '{}') as Update;
    assert.deepEqual([picture?.round, curves?.rounds.length, picture?.peers.length], [run.round, 1, peers]);
    counts.push(rows);
  }
  assert.ok(Math.min(...counts) > 0 && Math.max(...counts) < rounds / 10, `rows read: ${counts}`);
  t.diagnostic(`rows read: ${counts}`);
});
