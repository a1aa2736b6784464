import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Cid, PeerId } from '@murmuration/base';
import { RoundWaitWatch } from '../../src/events/round-wait.ts';

const [hub, ada, guest] = ['hub', 'ada', 'guest'] as PeerId[] as [PeerId, PeerId, PeerId];
const viewAt = (height: number) =>
  ({ head: { block: 'block' as Cid, height }, members: [hub, ada], phase: 'running' }) as const;

test("RoundWaitWatch counts the round's deltas, and those of guests in a trusted run only", () => {
  const watch = new RoundWaitWatch(() => Date.now());
  watch.noteContribution({ author: ada, baseHeight: 2 });
  watch.noteContribution({ author: guest, baseHeight: 3 });
  watch.noteContribution({ author: guest, baseHeight: 2 });
  const { deltas, guests } = watch.look(viewAt(3), [hub], false);
  assert.deepEqual({ deltas, guests }, { deltas: 0, guests: [guest] });
  assert.equal(watch.look(viewAt(3), [hub], true).deltas, 1);
});

test('RoundWaitWatch lists a member that is not connected while its messages arrive', (t) => {
  t.mock.timers.enable({ apis: ['Date'] });
  const watch = new RoundWaitWatch(() => Date.now());
  watch.noteMessageOfMember(hub);
  watch.noteMessageOfMember(ada);
  watch.look(viewAt(3), [hub], true);
  t.mock.timers.tick(30_000);
  assert.deepEqual(watch.look(viewAt(3), [hub], true), { sinceMs: 0, deltas: 0, guests: [], relayed: [ada] });
  t.mock.timers.tick(30_000);
  assert.deepEqual(watch.look(viewAt(4), [hub], true), {
    sinceMs: 60_000,
    deltas: 0,
    guests: [],
    relayed: [],
  });
});
