import assert from 'node:assert/strict';
import { test } from 'node:test';
import { awakeWithoutProgressMs } from '../../src/defaults.ts';
import type { PeerStatus } from '../../src/index.ts';
import { Lifetime } from '../../src/lifetime.ts';
import { attachKeepAwake } from '../../src/limits/keep-awake.ts';

test('attachKeepAwake holds the machine only while training advances on mains power', async () => {
  const machine = { nowMs: 0, holds: 0, isOnBattery: (): boolean => false };
  const life = new Lifetime(assert.ifError);
  const { handle } = attachKeepAwake(
    { clock: { now: () => machine.nowMs }, life },
    {
      isOnBattery: () => machine.isOnBattery(),
      keepAwake() {
        machine.holds++;
        return () => machine.holds--;
      },
    },
  );
  const holdsAt = (status: object = {}): number => {
    handle?.({ kind: 'status', status: { phase: 'running', step: 1, ...status } as PeerStatus });
    return machine.holds;
  };
  for (const idle of [{ rests: { reason: 'paused' } }, { trusted: { converged: true } }, { phase: 'ended' }])
    assert.deepEqual([holdsAt({ phase: 'starting' }), holdsAt(), holdsAt(idle)], [1, 1, 0]);
  for (machine.isOnBattery of [() => true, () => assert.fail('unknown')]) assert.equal(holdsAt(), 0);
  machine.isOnBattery = () => false;
  machine.nowMs += awakeWithoutProgressMs;
  assert.deepEqual([holdsAt(), holdsAt({ step: 2 })], [0, 1]);
  await life.close();
  assert.equal(holdsAt({ step: 3 }), 0);
});
