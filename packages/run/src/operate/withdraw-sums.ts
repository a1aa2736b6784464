/** Takes a site's class sums out of the model. */
import { second } from '@murmuration/base';
import type { PeerStatus } from '@murmuration/peer';
import { openStore } from '@murmuration/store';
import { badOption, RunError } from '../errors.ts';
import { settingsOf } from '../run-of.ts';
import { leaveWaitMs } from './leave.ts';
import type { WithdrawOptions } from './withdraw.ts';

const lookEveryMs: number = 0.5 * second;
/** So long the model must lack the sums while another peer is connected: that one has the block then, and no later one. */
const stayMs: number = 5 * second;

/** Throws `RunError` `bad-option` for a run without class sums. */
export async function checkHasClassSums(directory: string): Promise<void> {
  if ((await settingsOf(directory)).probe) return;
  throw badOption(
    'Cannot use --withdraw: this run is trained by gradients alone, which cannot be subtracted. ' +
      'A founder can undo rounds with `murmur amend --from-round`.',
  );
}

const isWithdrawn = ({ probe, phase, head, round, connected }: PeerStatus): boolean =>
  probe?.hasOwnSums === false &&
  phase === 'running' &&
  head === round &&
  (connected > 0 || probe.sites === 0);

/**
 * Runs the stopped peer until a certified round has subtracted its class sums. That also discards the run's fine-tuning,
 * which the other sites then repeat. The peer never sends sums again. Throws `RunError` `bad-option`, and `not-delivered`
 * after `waitMs`; the peer then withdraws whenever it runs.
 */
export async function withdrawClassSums({
  directory,
  waitMs = leaveWaitMs,
  signal,
}: WithdrawOptions): Promise<void> {
  await checkHasClassSums(directory);
  const { createPeer, recordSumsWithdrawal } = await import('@murmuration/peer');
  const store = openStore({ directory });
  try {
    recordSumsWithdrawal(store);
  } finally {
    store.close();
  }
  const peer = await createPeer({ config: { directory }, handsOver: true });
  const fail = (cause: string): never => {
    throw new RunError(`The class sums are not withdrawn yet: ${cause}.`, { code: 'not-delivered' });
  };
  try {
    for (let [waitedMs, stayedMs] = [0, 0]; stayedMs < stayMs; waitedMs += lookEveryMs) {
      await Promise.race([new Promise((resolve) => setTimeout(resolve, lookEveryMs)), peer.finished]);
      signal?.throwIfAborted();
      const status = peer.status();
      stayedMs = isWithdrawn(status) ? stayedMs + lookEveryMs : 0;
      if (status.probe?.obstacle === 'sums-lost')
        fail(`${directory} lacks the sums that were sent. Restore a backup from after that`);
      if (status.trains === false) fail('an observer sends nothing. Start the peer once with --no-observer');
      if (stayedMs === 0 && waitedMs > waitMs)
        fail(status.connected > 0 ? 'no round was certified' : 'no other peer was reachable');
    }
  } finally {
    await peer.stop();
  }
}
