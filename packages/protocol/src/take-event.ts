import { DigestError } from '@murmuration/base';
import type { ContributionDraft } from './block.ts';
import { greetDelayMs, remindDelayMs } from './defaults.ts';
import { ProtocolError } from './errors.ts';
import { onExecuted } from './machine/chain/apply-blocks.ts';
import { noteArriving, onInstalled } from './machine/chain/finality.ts';
import { onUnapplied } from './machine/chain/repair.ts';
import { onSynced } from './machine/chain/sync.ts';
import type { Effect, ReplicaEvent } from './machine/interface.ts';
import { epochOf, type Machine, setTimer, tipOf } from './machine/machine.ts';
import { noteConnection } from './machine/peers/peer-activity.ts';
import { noteReturning, remind } from './machine/publishing/answers.ts';
import { publishHoldings } from './machine/publishing/presences.ts';
import { askToStop } from './machine/publishing/stopping.ts';
import { receiveMessage } from './machine/receiving/receive.ts';
import { noteArrival, noteHold, noteOwnRest } from './machine/rounds/readiness.ts';
import { keepList } from './machine/votes/contribution-lists.ts';
import { noteParting, noteSynced } from './machine/votes/delayed-signing.ts';
import { noteDisconnected } from './machine/votes/view-patience.ts';
import { announce } from './machine/work/announce.ts';
import { fetchOf, isBlob, isInvalid, onBlob } from './machine/work/blobs.ts';
import { askForEnd } from './machine/work/endings.ts';
import { askToLeave, takeInvited } from './machine/work/own-requests.ts';
import { dropFromPool, noteCopies } from './machine/work/pool.ts';
import { endPause } from './machine/work/stragglers.ts';
import { giveOpening } from './recovery/reopen.ts';
import { start } from './start.ts';
import { forgedOpening, parseOpening } from './statements/opening.ts';

/** Takes one event in. Only `message` has a verdict. */
export function take(machine: Machine, event: ReplicaEvent): Effect[] {
  switch (event.kind) {
    case 'start':
      machine.startedAt = machine.now;
      start(machine, event);
      machine.started = true;
      return [];
    case 'message':
      return [{ kind: 'verdict', ...receiveMessage(machine, event.bytes) }];
    case 'timer':
      takeTimer(machine, event.name);
      return [];
    case 'contributed':
      takeContributed(machine, event.draft);
      return [];
    case 'blob':
      takeBlob(machine, event);
      return [];
    case 'executed':
      onExecuted(machine, event.request, event.tensors);
      return [];
    case 'synced':
      takeSynced(machine, event);
      return [];
    case 'installed':
      onInstalled(machine, event.block, event.ledger);
      return [];
    case 'arriving':
      noteArriving(machine, event.block);
      return [];
    case 'unapplied':
      onUnapplied(machine);
      return [];
    case 'connected':
      noteConnection(machine, event.peer, true);
      noteReturning(machine, event.peer, true);
      if (!machine.timers.has('greet')) setTimer(machine, 'greet', machine.now + greetDelayMs);
      if (!machine.timers.has('remind')) setTimer(machine, 'remind', machine.now + remindDelayMs);
      return [];
    case 'disconnected':
      noteConnection(machine, event.peer, false);
      noteReturning(machine, event.peer, false);
      noteParting(machine, event.peer);
      noteDisconnected(machine, event.peer);
      endPause(machine, event.peer);
      return [];
    case 'invited':
      takeInvited(machine, event.invitation);
      return [];
    case 'rewound':
      return [];
    case 'opening':
      takeOpening(machine, event.opening);
      return [];
    case 'rests':
      noteOwnRest(machine, event.rests);
      return [];
    case 'hold':
      noteHold(machine, event.isHeld);
      return [];
    case 'leave':
      askToLeave(machine);
      return [];
    case 'stop':
      askToStop(machine);
      return [];
    case 'end':
      askForEnd(machine, event.rounds, event.number);
      return [];
  }
}

/** A timer that fires early is set again; three have work of their own, the rest is found by looking. */
function takeTimer(machine: Machine, name: string): void {
  const at = machine.timers.get(name);
  machine.timers.delete(name);
  if (at === undefined) return;
  if (at > machine.now) setTimer(machine, name, at);
  else if (name === 'holdings') publishHoldings(machine);
  else if (name === 'greet') machine.timers.set('rebroadcast', machine.now);
  else if (name === 'remind') remind(machine);
}

function takeSynced(machine: Machine, { from, entries }: Extract<ReplicaEvent, { kind: 'synced' }>): void {
  const epoch = epochOf(machine);
  const wasAtGenesis = tipOf(machine) === machine.genesis;
  onSynced(machine, from, entries);
  noteSynced(machine, epoch, wasAtGenesis);
}

function takeContributed(machine: Machine, draft: ContributionDraft): void {
  const contribution = announce(machine, draft);
  if (contribution) noteArrival(machine, contribution);
}

function takeBlob(
  machine: Machine,
  { blob, outcome, bytes, like = [] }: Extract<ReplicaEvent, { kind: 'blob' }>,
): void {
  const fetch = fetchOf(machine, blob);
  let judged = outcome;
  if (fetch?.purpose === 'contributions' && outcome === 'held')
    judged = bytes && isBlob(machine, blob, bytes) && readsAsList(machine, blob, bytes) ? 'held' : 'invalid';
  onBlob(machine, blob, judged);
  if (judged === 'held' && like.length > 0) noteCopies(machine, blob, like);
  if (judged === 'held')
    for (const { contribution } of machine.work.pool.values())
      if (contribution.blob === blob) noteArrival(machine, contribution);
  if (judged === 'invalid')
    for (const [cid, { contribution }] of machine.work.pool)
      if (isInvalid(machine, contribution)) dropFromPool(machine, cid);
}

function readsAsList(machine: Machine, blob: Parameters<typeof keepList>[1], bytes: Uint8Array): boolean {
  try {
    keepList(machine, blob, bytes);
    return true;
  } catch (error) {
    if (error instanceof ProtocolError || error instanceof DigestError) return false;
    throw error;
  }
}

/**
 * An opening by founders goes the way of any that others send. Throws `ProtocolError` `bad-opening` when it opens
 * nothing here.
 */
function takeOpening(machine: Machine, bytes: Uint8Array): void {
  const opening = parseOpening(bytes);
  const problem =
    opening.authority === 'founders'
      ? forgedOpening(opening, machine.rules)
      : 'recovery statement that founders did not sign';
  if (problem)
    throw new ProtocolError(
      `Cannot reopen the run with a ${problem}. Create a new one with \`murmur recover\`.`,
      { code: 'bad-opening' },
    );
  giveOpening(machine, opening);
}
