import assert from 'node:assert/strict';
import { test } from 'node:test';
import { hour, type PeerId } from '@murmuration/base';
import type { PeerStatus } from '@murmuration/peer';
import { otherState, ownState, type RunMoment } from '../../src/monitor/peer-states.ts';

test('ownState follows phase, role and pause', () => {
  const stateOf = (status: object, isPaused = false) =>
    ownState({ phase: 'running', ...status } as PeerStatus, isPaused);
  assert.deepEqual(
    [
      stateOf({}),
      stateOf({}, true),
      stateOf({ rests: { reason: 'battery' } }),
      stateOf({ phase: 'starting' }),
    ],
    ['training', 'paused', 'paused', 'syncing'],
  );
  for (const status of [{ phase: 'ended' }, { trains: false }, { trusted: { converged: true } }])
    assert.equal(stateOf(status), 'idle');
});

test('otherState follows connection and deltas', () => {
  const nowMs = 2 * hour;
  const line = (isConnected: boolean, agoMs: number) => ({
    peer: 'ada' as PeerId,
    isConnected,
    sinceMs: nowMs - agoMs,
  });
  const stateOf = (contributes: boolean, met?: ReturnType<typeof line>, moment: Partial<RunMoment> = {}) =>
    otherState(
      { contributes, contributedMs: contributes ? nowMs - 500 : undefined, met },
      { nowMs, isLearning: true, hasNeighbours: true, roundMs: 1_000, ...moment },
    );
  assert.equal(stateOf(true, line(true, hour)), 'training');
  assert.equal(stateOf(true, line(true, hour), { isLearning: false }), 'idle');
  assert.equal(stateOf(false, line(true, 1_000)), 'syncing');
  assert.equal(stateOf(false, line(true, hour)), 'idle');
  assert.equal(stateOf(true, line(false, 1_000)), 'offline');
  assert.equal(stateOf(true, line(false, hour)), 'training', 'its deltas are relayed');
  assert.equal(stateOf(true), 'training');
  assert.equal(stateOf(true, undefined, { hasNeighbours: false }), 'offline');
  assert.equal(stateOf(false), 'offline');
});
