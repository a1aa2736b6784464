import type { Delivery } from '@murmuration/peer';
import { openStore, readStore } from '@murmuration/store';
import { badOption, RunError } from '../errors.ts';
import { storedSettings } from '../run-of.ts';
import { leaveWaitMs } from './leave.ts';

/** The options of `withdrawFromReplay` and `withdrawClassSums`. */
export interface WithdrawOptions {
  /** The data directory; its peer must be stopped. */
  readonly directory: string;
  /** How long to wait for a confirmation, ms; `leaveWaitMs` unless given. */
  readonly waitMs?: number;
  /** Ends the wait with its reason. */
  readonly signal?: AbortSignal;
}

/**
 * Asks the other peers never to use this peer's text for generative replay, and resolves once one has saved the request.
 * Throws `RunError` `not-delivered` after `waitMs`; the peer then sends the request whenever it runs.
 */
export async function withdrawFromReplay(options: WithdrawOptions): Promise<Delivery> {
  const { directory, waitMs = leaveWaitMs, signal = new AbortController().signal } = options;
  const { deliverWithdrawal } = await import('@murmuration/peer');
  const runId = readStore(directory, (store) => store.runId);
  if (!runId)
    throw badOption(
      `Cannot send the request: ${directory} does not belong to a run. Join the run with its link and --observer first.`,
    );
  using store = openStore({ directory });
  const delivery = await deliverWithdrawal(store, runId, { waitMs, signal });
  if (delivery.confirmed.length > 0) return delivery;
  const cause =
    delivery.unconfirmed.length > 0
      ? 'no connected peer saved it (versions up to 0.8.0 cannot)'
      : 'no other peer was reachable';
  throw new RunError(`The request not to replay your text was not delivered: ${cause}.`, {
    code: 'not-delivered',
    unconfirmed: delivery.unconfirmed,
  });
}

/** `possible`: the peer may have taught text that others replay. `withdrawn`: its owner's choices ask them not to. */
export async function replayOf(directory: string): Promise<'none' | 'possible' | 'withdrawn'> {
  const { savedConfig, isStricter, pastChoices } = await import('@murmuration/peer');
  return readStore(directory, async (store) => {
    const run = await storedSettings(store);
    if (run?.data.kind !== 'text' || run.sites || run.partOf) return 'none';
    const past = pastChoices(store);
    if ('withdrawn' in past || isStricter(savedConfig(store), past)) return 'withdrawn';
    return Object.keys(past).some((choice) => choice !== 'privacy') ? 'possible' : 'none';
  });
}
