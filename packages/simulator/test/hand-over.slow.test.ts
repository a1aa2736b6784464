import assert from 'node:assert/strict';
import { test } from 'node:test';
import { planOf } from '@murmuration/simulator';
import type { Fault } from '../src/scenarios/scenario.ts';
import { expectSound } from './expect-sound.ts';

/** The hand-over begins after about half of them. */
const rounds = 16;

for (const [name, survivesFirstCrash] of [
  ['leaver-crashes-1', false],
  ['leaver-crashes-3', false],
  ['heir-crashes-1', false],
  ['heir-crashes-3', true],
] as const)
  test(`R155 a crash after any effect of a hand-over forks nothing: ${name}`, () => {
    const { scenario } = planOf(name) ?? assert.fail(name);
    const [stop] = scenario.faults;
    assert.ok(stop.kind === 'stop' && stop.crash);
    const [low, high] = stop.crash.effects;
    const handedOver: boolean[] = [];
    for (let effect = low; effect <= high; effect++) {
      const fault: Fault = { ...stop, crash: { ...stop.crash, effects: [effect, effect] } };
      handedOver.push('vote handed-over' in expectSound({ ...scenario, rounds, faults: [fault] }).performed);
    }
    assert.deepEqual([handedOver[0], handedOver.at(-1)], [survivesFirstCrash, true]);
  });
