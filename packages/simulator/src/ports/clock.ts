/** The round loop's timers, on a peer's own clock. */
import type { Clock } from '@murmuration/session';
import type { Life, SimPeer } from '../peers/peer.ts';

export function createClockPort(life: Pick<Life, 'later' | 'answer'>, clock: SimPeer['clock']): Clock {
  return {
    now: () => clock.now,
    at(timeMs, onDue) {
      let isSet = true;
      const check = (): void => {
        if (!isSet) return;
        if (clock.now >= timeMs) onDue();
        else life.later(clock.until(timeMs), check);
      };
      life.later(clock.until(timeMs), check);
      return () => {
        isSet = false;
      };
    },
    nextTurn: () => life.answer(0, () => undefined),
  };
}
