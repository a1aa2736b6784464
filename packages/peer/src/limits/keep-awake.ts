import { answerOf, type System, thisSystem } from '@murmuration/system';
import type { Clock } from '../clock.ts';
import { awakeWithoutProgressMs } from '../defaults.ts';
import type { PeerStatus } from '../events/peer-status.ts';
import type { Lifetime } from '../lifetime.ts';
import type { Attachment } from '../running/attachment.ts';

interface KeepAwakeComponents {
  readonly clock: Pick<Clock, 'now'>;
  readonly life: Pick<Lifetime, 'defer' | 'signal'>;
}

const wantsToTrain = ({ rests, phase, trusted }: PeerStatus): boolean =>
  !rests && phase !== 'ended' && phase !== 'conflict' && !trusted?.converged;

/**
 * Prevents idle sleep while the peer trains on mains power. Downloads, reading and waits between rounds count, because
 * an unattended machine may sleep as soon as it is released.
 */
export function attachKeepAwake(
  { clock, life }: KeepAwakeComponents,
  system: Pick<System, 'isOnBattery' | 'keepAwake'> = thisSystem,
): Attachment {
  let held: { readonly release: (() => void) | undefined } | undefined;
  let progress = '';
  let advancedMs = clock.now();

  function hold(isWanted: boolean): void {
    if (!isWanted) held?.release?.();
    held = isWanted ? (held ?? { release: answerOf(system.keepAwake) }) : undefined;
  }

  life.defer(() => hold(false));
  return {
    handle(event) {
      if (event.kind === 'reading' || event.kind === 'fetching') advancedMs = clock.now();
      if (event.kind !== 'status' || life.signal.aborted) return;
      const { step, stepProgress, phase, round } = event.status;
      const newest = JSON.stringify([step, stepProgress, phase === 'syncing' && round]);
      if (newest !== progress) advancedMs = clock.now();
      progress = newest;
      const isAdvancing = clock.now() - advancedMs < awakeWithoutProgressMs;
      hold(isAdvancing && wantsToTrain(event.status) && answerOf(system.isOnBattery) === false);
    },
  };
}
