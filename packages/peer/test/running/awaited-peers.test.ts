import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { PeerId } from '@murmuration/base';
import { overdueDeltaMs } from '../../src/defaults.ts';
import { RoundWaitWatch } from '../../src/events/round-wait.ts';
import { AwaitedPeers } from '../../src/running/awaited-peers.ts';

const [self, ada, bo] = ['self', 'ada', 'bo'] as PeerId[] as [PeerId, PeerId, PeerId];
const run = { quorum: 'crash' } as const;
const status = { peer: self, phase: 'running', head: 7 } as const;
const store = { getSetting: () => undefined };

test('AwaitedPeers names the offline voters only while a quorum lacks them', () => {
  const facts = { nowMs: 0, voters: [self, ada, bo], late: [] };
  const look = (connected: readonly PeerId[], relayed: readonly PeerId[] = []) =>
    new AwaitedPeers(store).look(
      run,
      { ...status, wait: { sinceMs: 0, deltas: 0, guests: [], relayed } },
      { ...facts, connected },
    );
  assert.deepEqual(look([]), { cause: 'quorum', peers: [{ peer: ada }, { peer: bo }], needed: 1 });
  assert.deepEqual([look([ada]), look([], [bo])], [undefined, undefined]);
});

test('AwaitedPeers names an author of the last round once its delta is overdue, and never this peer', () => {
  const [awaited, round] = [new AwaitedPeers(store), new RoundWaitWatch(() => 0)];
  const look = (nowMs: number) =>
    awaited.look(run, status, { nowMs, voters: [self], connected: [ada], late: round.lateAuthors(7) });
  round.noteContribution({ author: bo, baseHeight: 3 });
  for (const author of [self, ada]) round.noteContribution({ author, baseHeight: 6 });
  assert.deepEqual([look(0), look(overdueDeltaMs)], [undefined, undefined]);
  round.noteContribution({ author: self, baseHeight: 7 });
  assert.equal(look(2 * overdueDeltaMs), undefined);
  assert.deepEqual(look(3 * overdueDeltaMs), { cause: 'delta', peers: [{ peer: ada }], needed: 1 });
  round.noteContribution({ author: ada, baseHeight: 7 });
  assert.equal(look(4 * overdueDeltaMs), undefined);
});
