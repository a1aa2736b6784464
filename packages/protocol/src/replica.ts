/** The machine's door: one event in, effects out, and after each event every step that has become possible. */

import { assert, runDigest } from '@murmuration/base';
import { assertBounds } from './bounds.ts';
import { createMachine } from './create-machine.ts';
import { startupMs } from './defaults.ts';
import { readBase } from './ledger/checkpoint.ts';
import { follow, nextExecuteRetry } from './machine/chain/apply-blocks.ts';
import { askInstall, decidePending, settle, skipToSnapshot } from './machine/chain/finality.ts';
import { keepBranch } from './machine/chain/records.ts';
import { goBack } from './machine/chain/repair.ts';
import { catchesUp, considerSync } from './machine/chain/sync.ts';
import type { Effect, Replica, ReplicaComponents, ReplicaEvent, ReplicaInit } from './machine/interface.ts';
import { epochOf, hasDiverged, type Machine, setTimer } from './machine/machine.ts';
import { takeDeferred } from './machine/peers/early-statements.ts';
import { stopWaitingForPeers } from './machine/peers/peer-activity.ts';
import { listen } from './machine/publishing/listen-first.ts';
import { messagesOf } from './machine/publishing/messages.ts';
import { askForPause } from './machine/publishing/outpaced.ts';
import { holdingsChanged, holdingsWait, isVoter, publishReadiness } from './machine/publishing/presences.ts';
import { nextRebroadcast } from './machine/publishing/rebroadcast.ts';
import { followStops } from './machine/publishing/stopping.ts';
import { receiveStatement } from './machine/receiving/receive.ts';
import {
  finalize,
  notarize,
  propose,
  proposeAt,
  resolveProposals,
  skip,
} from './machine/rounds/propose-and-vote.ts';
import { isOver, latchReady, nextReadyCheck } from './machine/rounds/readiness.ts';
import { noteOwnVoting } from './machine/votes/delayed-signing.ts';
import { viewEndsAt } from './machine/votes/view-patience.ts';
import { advanceView } from './machine/votes/views.ts';
import { retryFetches } from './machine/work/blobs.ts';
import { sayEnding } from './machine/work/endings.ts';
import { askForDeltas } from './machine/work/pool.ts';
import { notarizeEmpty, noticeQuorum, proposeEmpty } from './recovery/adoption.ts';
import { createRecovering } from './recovery/recovery.ts';
import { reopen } from './recovery/reopen.ts';
import { viewOf } from './replica-view.ts';
import type { Rules } from './rules.ts';
import { decodeStatement } from './statements/read-statement.ts';
import { take } from './take-event.ts';

/** A replica of the run at genesis; its first event is `start`. */
export const createReplica = (init: ReplicaInit, components: ReplicaComponents): Replica =>
  replicaOf(createRegular(init, components));

/** The machine of the regular chain, at genesis. */
export function createRegular(init: ReplicaInit, components: ReplicaComponents): Machine {
  const rules: Rules = {
    run: init.run,
    runId: init.runId,
    runDigest: runDigest(init.runId),
    hash: (bytes) => components.hash(bytes),
    verify: (signer, bytes, signature) => components.verify(signer, bytes, signature),
  };
  const base = init.base && readBase(rules, init.base);
  const machine = createMachine(init, components, rules, base);
  keepBranch(machine, base?.parent);
  return machine;
}

/** The replica around a machine of the regular chain. */
export const replicaOf = (machine: Machine): Replica =>
  createRecovering(machine, { handle, turn, view: viewOf });

function handle(machine: Machine, event: ReplicaEvent, now: number): Effect[] {
  machine.now = Math.max(machine.now, now);
  const epoch = epochOf(machine);
  const verdict = take(machine, event);
  runUntilIdle(machine, epoch);
  return [...verdict, ...drain(machine)];
}

/** The steps that something else than an event made possible. */
function turn(machine: Machine, now: number): Effect[] {
  machine.now = Math.max(machine.now, now);
  if (machine.started) runUntilIdle(machine, epochOf(machine));
  return drain(machine);
}

/** A step does what has become possible. Returns whether it changed something. */
type Step = (machine: Machine) => boolean;

/**
 * Every step that an event may make possible, in order; each needs what those before it left.
 *
 *   step              goes on when                                          and leaves
 *   listen            votes may not be signed yet                           the time from which they may
 *   advanceView       a view is notarized or skipped                        the next view
 *   resolveProposals  a proposal's list is here                             its block, checked, or what is wrong with it
 *   decidePending     the block of an early certificate is known            final blocks
 *   settle            the engine has applied a final block                  the block in the ledger
 *   skipToSnapshot    a state costs less than the blocks before it          those blocks in the ledger, a state to fetch
 *   goBack            θ is wrong, or a delta is lost                        an older state to fetch
 *   reopen            enough founders signed an opening                     another epoch
 *   follow            a notarized block's deltas are here                   the engine at that block
 *   sayEnding         a founder wants the run to end elsewhere              its word for that
 *   latchReady        enough members have contributed, or time is over      a round that may be closed
 *   notarize          the proposal gives the θ that it says                 our vote for it
 *   finalize          the view is notarized, and we have not skipped it     our vote to make it final
 *   propose           it is our turn                                        a proposal
 *   skip              the view's time is over                               our vote to skip it
 */
const steps: readonly Step[] = [
  listen,
  advanceView,
  resolveProposals,
  decidePending,
  settle,
  skipToSnapshot,
  goBack,
  reopen,
  follow,
  sayEnding,
  latchReady,
  notarize,
  finalize,
  propose,
  skip,
];
/** Those of a regular machine without an engine: a recovery has it, and only blocks without contributions are made. */
const dormantSteps: readonly Step[] = [
  listen,
  advanceView,
  resolveProposals,
  decidePending,
  reopen,
  noticeQuorum,
  notarizeEmpty,
  finalize,
  proposeEmpty,
  skip,
];
/** More than any event can cause: every step of 256 views. */
const turnsMax = 4_096;

function runUntilIdle(machine: Machine, epochBefore: number): void {
  let turns = 0;
  let epoch = epochBefore;
  for (;;) {
    const wasReady = machine.round.readyAt;
    let changed = false;
    for (const step of machine.recovery.dormant ? dormantSteps : steps) {
      for (; epochOf(machine) !== epoch; changed = true) {
        epoch = epochOf(machine);
        replayDeferred(machine);
      }
      changed = step(machine) || changed;
    }
    if (machine.round.readyAt !== undefined && wasReady !== machine.round.readyAt) publishReadiness(machine);
    if (!changed) break;
    assert(++turns < turnsMax, 'G3: the replica comes to rest');
  }
  askInstall(machine);
  askForPause(machine);
  followStops(machine);
  schedule(machine);
  assert((machine.timers.get('rebroadcast') ?? 0) > machine.now, 'G3: who waits will speak again');
  assert(catchesUp(machine), 'G7: who is behind catches up');
  assertBounds(machine);
}

/** What came of this epoch before it was open is known before anything is signed in it. */
function replayDeferred(machine: Machine): void {
  for (const bytes of takeDeferred(machine))
    receiveStatement(machine, decodeStatement(bytes, machine.rules.hash));
}

const earliest = (...times: (number | undefined)[]): number | undefined => {
  const known = times.filter((time) => time !== undefined);
  return known.length > 0 ? Math.min(...known) : undefined;
};

function schedule(machine: Machine): void {
  const voting = machine.round.readyAt !== undefined && !isOver(machine) && !hasDiverged(machine);
  const later = (time: number | undefined): number | undefined =>
    time !== undefined && time > machine.now ? time : undefined;
  setTimer(machine, 'round', nextReadyCheck(machine));
  setTimer(machine, 'view', voting ? later(viewEndsAt(machine)) : undefined);
  setTimer(machine, 'propose', voting ? later(proposeAt(machine)) : undefined);
  const draw = askForDeltas(machine);
  setTimer(machine, 'fetch', earliest(retryFetches(machine), draw, later(nextExecuteRetry(machine))));
  setTimer(machine, 'sync', considerSync(machine));
  if (!machine.timers.has('holdings') && holdingsChanged(machine))
    setTimer(machine, 'holdings', machine.now + holdingsWait(machine));
  if (machine.peers.standings.size > 0 || machine.now >= machine.startedAt + startupMs)
    stopWaitingForPeers(machine);
  setTimer(machine, 'startup', machine.peers.heard ? undefined : machine.startedAt + startupMs);
  setTimer(machine, 'rebroadcast', nextRebroadcast(machine));
  setTimer(machine, 'listen', later(machine.votes.signsFrom));
  if (isVoter(machine)) noteOwnVoting(machine);
}

/** Throws rather than store or send a new statement that no peer could read, not even this one at its next start. */
function drain(machine: Machine): Effect[] {
  const { persist, serve, statements, repeated, rest, forget } = machine.out;
  for (const bytes of statements) decodeStatement(bytes, machine.rules.hash);
  return [
    ...persist.splice(0),
    ...serve.splice(0),
    ...messagesOf(statements.splice(0)),
    ...messagesOf(repeated.splice(0)),
    ...rest.splice(0),
    ...forget.splice(0),
  ];
}
