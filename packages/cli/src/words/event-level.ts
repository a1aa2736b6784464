import type { PeerEvent } from '@murmuration/peer';
import { isAtLeast } from '@murmuration/privacy';

export type Level = 'info' | 'warning' | 'error';

/** Whether somebody who looks after a peer should look at an event: at a warning some day, at an error at once. */
export function levelOf(event: PeerEvent): Level {
  switch (event.kind) {
    case 'conflict':
    case 'sum-failed':
      return 'error';
    case 'diverged':
      return event.again ? 'error' : 'warning';
    case 'opened':
      return ['auto', event.device.name].includes(event.device.wish) ? 'info' : 'warning';
    case 'documents':
      return event.training?.warnings.length ? 'warning' : 'info';
    case 'memorizing':
      return event.isFirst ? 'info' : 'warning';
    case 'samples':
      return event.warnings ? 'warning' : 'info';
    case 'probe':
      return event.obstacle ? 'warning' : 'info';
    case 'stopping':
      return event.vote === 'unconfirmed' ? 'warning' : 'info';
    case 'reachable':
      return event.reachable ? 'info' : 'warning';
    case 'excluded':
      return event.excluded ? 'warning' : 'info';
    case 'generative-replay':
    case 'allow-list':
      return event.problem === undefined ? 'info' : 'warning';
    case 'privacy':
      return event.before && !(event.guarantee && isAtLeast(event.guarantee, event.before))
        ? 'warning'
        : 'info';
    case 'rests':
      return ['budget-spent', 'recites', 'file-held'].includes(event.reason) ? 'warning' : 'info';
    case 'volunteer':
      return event.state === 'no-host' ? 'warning' : 'info';
    case 'recovery':
      return event.state === 'opened' || event.state === 'abandoned' ? 'warning' : 'info';
    case 'trainer-awaited':
      return event.isConnected && !event.isAtWork ? 'info' : 'warning';
    case 'evaluated':
      return event.isHeld && !event.wasHeld ? 'warning' : 'info';
    case 'dialled':
    case 'isolated':
    case 'not-evaluated':
    case 'outdated':
    case 'convicted':
    case 'evicted':
    case 'copied':
    case 'vote-key-renewed':
    case 'amendment-pending':
    case 'withdrawn':
    case 'trained-without-noise':
    case 'spending-unknown':
    case 'end-stays':
    case 'unnamed-classes':
    case 'other-classes':
    case 'samples-skipped':
    case 'files-missing':
    case 'files-skipped':
    case 'synced-folder':
    case 'data-unusable':
    case 'units-miscounted':
    case 'recipe-warning':
    case 'local-part-reset':
    case 'steps-skipped':
    case 'job-failed':
    case 'trainer-stopped':
    case 'trainer-lacks-replay':
    case 'trainer-lacks-recipe':
    case 'loss-risen':
    case 'training-reset':
    case 'budgets-spent':
    case 'limit-unenforced':
    case 'entries-missing':
    case 'set-unreadable':
    case 'engine-restarted':
      return 'warning';
    default:
      return 'info';
  }
}
