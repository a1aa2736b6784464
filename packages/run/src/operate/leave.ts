/** The last duty of a member: the others must stop to count on it before its key is gone. */
import { minute, type PeerId, second } from '@murmuration/base';
import type { Peer, PeerEvent, PeerStatus } from '@murmuration/peer';
import { processUsing } from '@murmuration/store';
import { RunError } from '../errors.ts';

/** The outcome of `leave`; a timeout throws instead. */
export type Farewell = 'retired' | 'no-member' | 'last-member' | 'run-ended' | 'interrupted';

/** The options of `leave`. */
export interface LeaveOptions {
  /** A member's data directory; its peer must be stopped. */
  readonly directory: string;
  /** How long to wait for the block that retires it, ms; `leaveWaitMs` unless given. */
  readonly waitMs?: number;
  /** Ends the wait. */
  readonly signal?: AbortSignal;
  /** Called now and then until the peer is retired. */
  onWait?(status: PeerStatus, waitedMs: number): void;
  /** The block is final; the peer stays a little longer, for the others. */
  onRetired?(peer: PeerId): void;
}

/** The default timeout of `leave`, in ms: 3 minutes, so that a few one-minute rounds can certify the request. */
export const leaveWaitMs: number = 3 * minute;
/** So long the last member waits for a peer to connect that can take over its vote. */
const heirWaitMs: number = 30 * second;
/** How often the wait is told and looked at. */
const lookEveryMs: number = 0.5 * second;
/** The founders may have let the run go on while this peer was away: so long it listens for that. */
const endKnownMs: number = 5 * second;
/**
 * So long the peer stays, connected to a member, after its last block is final: it repeats what the others need to go
 * on after 1, 2.5 and 4.75 s. Where no member is connected it waits for one, but not for ever.
 */
const stayMs: number = 5 * second;
const stayMaxMs: number = 60 * second;

/**
 * Gives up membership: runs the peer until the block that retires it is final, and keeps the data directory. Throws
 * `RunError` `not-retired` after `waitMs`.
 */
export async function leave(options: LeaveOptions): Promise<Farewell> {
  const { directory, waitMs = leaveWaitMs, signal } = options;
  const { createPeer } = await import('@murmuration/peer');
  const done = Promise.withResolvers<Farewell>();
  let self: PeerId | undefined;
  const onEvent = (event: PeerEvent): void => {
    if (event.kind === 'retired' && event.peer === self) done.resolve('retired');
  };
  const peer = await createPeer({ config: { directory } }, { onEvent });
  self = peer.id;
  const interrupt = (): void => done.resolve('interrupted');
  signal?.addEventListener('abort', interrupt);
  const startedMs = performance.now();
  let runningMs = startedMs;
  const timer = setInterval(() => {
    const waitedMs = performance.now() - startedMs;
    const status = peer.status();
    if (status.phase !== 'ended') runningMs = performance.now();
    const outcome = outcomeOf(status, performance.now() - runningMs, waitedMs < Math.min(waitMs, heirWaitMs));
    if (outcome) done.resolve(outcome);
    else if (waitedMs > waitMs) done.reject(lateError(status, waitMs));
    else options.onWait?.(status, waitedMs);
  }, lookEveryMs);
  // After `stopPeer` the lock is free; at the end of the run it is not.
  peer.finished.then(() => processUsing(directory) === undefined && interrupt()).catch(done.reject);
  try {
    if (signal?.aborted) return 'interrupted';
    peer.leave();
    const outcome = await done.promise;
    if (outcome === 'retired') {
      options.onRetired?.(peer.id);
      await stayFor(peer, signal);
    }
    return outcome;
  } finally {
    clearInterval(timer);
    signal?.removeEventListener('abort', interrupt);
    await peer.stop();
  }
}

async function stayFor(peer: Peer, signal: AbortSignal | undefined): Promise<void> {
  const untilMs = performance.now() + stayMaxMs;
  let toldMs = 0;
  while (toldMs < stayMs && performance.now() < untilMs && !signal?.aborted) {
    await new Promise((resolve) => setTimeout(resolve, lookEveryMs));
    if (peer.status().membersConnected > 0) toldMs += lookEveryMs;
  }
}

/** What a look at the peer tells, once it knows the newest blocks. */
function outcomeOf(
  { phase, role, members, connected, trusted }: PeerStatus,
  endedMs: number,
  isEarly: boolean,
): Farewell | undefined {
  if (endedMs >= endKnownMs) return 'run-ended';
  if (phase !== 'running') return undefined;
  if (role !== 'member') return 'no-member';
  const mayHandOver = trusted?.hasHeirs && (connected > 0 || isEarly);
  return members === 1 && !mayHandOver ? 'last-member' : undefined;
}

const lateError = ({ members, membersConnected }: PeerStatus, waitMs: number): RunError =>
  new RunError(
    `The run did not retire this peer within ${Math.round(waitMs / second)} s (${membersConnected} of ` +
      `${members} members connected).`,
    { code: 'not-retired', members, membersConnected },
  );
