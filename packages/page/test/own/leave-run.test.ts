import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Peer, PeerEvent, PeerListener } from '@murmuration/peer';
import { leaveRun } from '../../src/own/leave-run.ts';

function createPeer(status: object) {
  const calls: string[] = [];
  let listener: PeerListener = () => undefined;
  const peer = {
    id: 'self',
    status: () => ({ phase: 'running', role: 'member', members: 3, ...status }),
    leave: () => calls.push('leave'),
    stop: async () => calls.push('stop'),
    on(given: PeerListener) {
      listener = given;
      return () => undefined;
    },
  };
  return {
    peer: peer as unknown as Peer,
    calls,
    tell: (event: object) => listener(event as PeerEvent),
  };
}

test('leaveRun stops a member once the others have retired it, and have heard that', (t) => {
  t.mock.timers.enable({ apis: ['setTimeout'] });
  const { peer, calls, tell } = createPeer({});
  leaveRun(peer);
  tell({ kind: 'retired', peer: 'other' });
  t.mock.timers.tick(60_000);
  assert.deepEqual(calls, ['leave']);
  tell({ kind: 'retired', peer: 'self' });
  assert.deepEqual(calls, ['leave']);
  t.mock.timers.tick(60_000);
  assert.deepEqual(calls, ['leave', 'stop']);
});

for (const [who, status] of Object.entries({
  'a guest': { role: 'guest' },
  'the last member': { members: 1 },
  'a peer whose run is over': { phase: 'ended' },
}))
  test(`leaveRun stops ${who} without a goodbye`, (t) => {
    t.mock.timers.enable({ apis: ['setTimeout'] });
    const { peer, calls } = createPeer(status);
    leaveRun(peer);
    t.mock.timers.tick(60_000);
    assert.deepEqual(calls, ['stop']);
  });
