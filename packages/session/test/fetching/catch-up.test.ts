import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Cancellation } from '../../src/cancellation.ts';
import { CatchUp } from '../../src/fetching/catch-up.ts';

/** Whom each of four attempts asks, if nobody has entries. */
function asked(from: string[], connected: string[]) {
  const order: string[] = [];
  const transport = { connected: () => connected, fetchEntries: (peer) => order.push(peer) };
  const catchUp = new CatchUp({ transport, stopped: new Cancellation() });
  return Array.from({ length: 4 }, () => {
    const task = catchUp.sync({ kind: 'sync', fromHeight: 1, from });
    while (!task.next([]).done);
    return order.splice(0).join(' ');
  });
}

test('CatchUp asks silent neighbors in turn where a peer that is ahead is not connected', () => {
  assert.deepEqual(asked(['far'], ['a', 'b']), ['far a', 'a far', 'far b', 'b far']);
  assert.deepEqual(asked(['a', 'far'], ['a', 'b']), Array(4).fill('a far b'));
  assert.deepEqual(asked(['a'], ['a', 'b']), Array(4).fill('a'));
});
