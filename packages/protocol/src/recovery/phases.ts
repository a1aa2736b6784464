/** How a replica goes from one life to the next (recovery.ts): into a recovery, along with it, out of it. */

import type { Cid } from '@murmuration/base';
import { createMachine } from '../create-machine.ts';
import { adoptionMaxMs, adoptionPatienceMs, forever, longAgo, partingMaxMs, partingMs } from '../defaults.ts';
import type { BlockRecord } from '../ledger/block-record.ts';
import { openedRecord } from '../ledger/opened-record.ts';
import { countRequestsOn, undoAll } from '../machine/chain/apply-blocks.ts';
import { settleAdopted } from '../machine/chain/finality.ts';
import { keepRecord } from '../machine/chain/records.ts';
import type { ReplicaEvent } from '../machine/interface.ts';
import { type Machine, setTimer } from '../machine/machine.ts';
import { noteConnection, stopWaitingForPeers } from '../machine/peers/peer-activity.ts';
import { beReady } from '../machine/rounds/readiness.ts';
import { listenAnew } from '../machine/votes/delayed-signing.ts';
import { noteRekeys } from '../machine/votes/forgotten-votes.ts';
import { keepOpening } from '../machine/votes/known-openings.ts';
import { ownVote } from '../machine/votes/own-signatures.ts';
import { askAgain } from '../machine/work/blobs.ts';
import { moveWork, shareOwn as shareWork } from '../machine/work/move-work.ts';
import { expireOwn } from '../machine/work/own-contributions.ts';
import { keepPlan } from '../machine/work/plan.ts';
import type { OwnContribution } from '../machine/work/state.ts';
import { type Opening, openingName } from '../statements/opening.ts';
import { awaitsAdoption } from './adoption.ts';
import { isAlive, reportRecovery } from './collect-survivors.ts';
import {
  expiredRecord,
  leftRecord,
  openingRecord,
  overRecord,
  ownRecord,
  passedRecord,
  prefix,
  restoreLeft,
  type StoredRecovery,
} from './records.ts';
import { writable } from './state.ts';
import { inRecovery, type Pair, translate } from './two-machines.ts';

type Start = Extract<ReplicaEvent, { kind: 'start' }>;

export function makeDormant(regular: Machine, opening: Opening, adoptable: BlockRecord): void {
  writable(regular).dormant = { opening, adoptable, isCalm: true, quorumSince: undefined };
}

/** The engine goes over to a recovery: a new one, or one that the records tell of, in which it may stand already. */
export function begin(
  pair: Pair,
  opening: Opening,
  stored: StoredRecovery | undefined,
  applied: Start | undefined,
): void {
  makeDormant(pair.regular, opening, pair.regular.chain.settled);
  undoAll(pair.regular);
  pair.emit(...pair.door.turn(pair.regular, pair.now));
  const fork = pair.regular.chain.settled;
  const machine = createMachine(
    pair.regular.init,
    pair.regular.components,
    pair.regular.rules,
    openedRecord(pair.regular.rules, fork, opening),
    pair.regular.speech.voice,
  );
  for (const record of pair.regular.chain.records.values())
    if (record.block.height < fork.block.height) keepRecord(machine, record);
  stopWaitingForPeers(machine);
  noteRekeys(machine, machine.genesis);
  countRequestsOn(machine, pair.regular);
  makeDormant(pair.regular, opening, machine.genesis);
  keepOpening(pair.regular, opening);
  beReady(pair.regular, undefined);
  keepPlan(pair.regular, undefined);
  const { id, height, tensors } = fork.block;
  if (!applied) {
    pair.emit({ kind: 'persist', record: openingRecord(opening, forever) });
    pair.emit({ kind: 'fork', block: id, height, tensors });
    for (const own of pair.regular.work.own.values()) keepOwn(pair, own);
  }
  const records = stored?.records ?? [];
  const ledger = stored?.entries ?? [];
  const { undoable } = applied ?? {};
  inRecovery(pair, machine, {
    kind: 'start',
    records,
    ledger,
    applied: applied?.applied,
    ...(undoable && { undoable }),
  });
  moveAll(pair.regular, machine, () => false);
  for (const peer of pair.regular.peers.connected) noteConnection(machine, peer, true);
  if (pair.regular.votes.signsFrom !== longAgo) listenAnew(machine);
  pair.life = { kind: 'recovering', machine, partingAt: undefined };
  pair.emit(...translate(machine, pair.door.turn(machine, pair.now)));
  writable(pair.regular).progressAt = pair.now;
  reportRecovery(pair.regular, opening, 'opened', height);
}

/** Own contributions that regular blocks may take, also when a block of the recovery has them: they stay known. */
const keepOwn = ({ regular, emit }: Pair, own: OwnContribution): void =>
  emit({
    kind: 'persist',
    record: ownRecord(own, own.contribution.baseHeight + regular.rules.run.lateHeights),
  });

/** What was announced in the recovery is known to the regular machine, too. */
export function shareOwn(pair: Pair, machine: Machine): void {
  for (const own of shareWork(machine, pair.regular)) keepOwn(pair, own);
}

/** The provisional machine is no more: its timers end, its work that is not final goes back. */
function stop(pair: Pair, machine: Machine): void {
  undoAll(machine);
  for (const name of [...machine.timers.keys()]) setTimer(machine, name, undefined);
  pair.emit(...translate(machine, machine.out.rest.splice(0)));
}

/** The regular machine has the engine again. */
export function forgetRecovery(pair: Pair): void {
  pair.emit({ kind: 'forget', below: forever + 1, prefix });
  writable(pair.regular).dormant = undefined;
  writable(pair.regular).progressAt = pair.now;
  pair.life = { kind: 'regular' };
}

/** The chain of a recovery from the fork to its newest final block. */
function chainOf(machine: Machine): Cid[] {
  const chain: Cid[] = [];
  for (let at: BlockRecord | undefined = machine.chain.settled; at?.fork; at = at.parent)
    if (at.block.height > machine.genesis.block.height) chain.unshift(at.block.id);
  return chain;
}

/** Whether the regular chain goes on with all that is final in the recovery here. */
export function isAdopted(pair: Pair, machine: Machine): boolean {
  const chain = chainOf(machine);
  return chain.length > 0 && chain.every((id, index) => pair.regular.chain.decided[index]?.block.id === id);
}

/**
 * R450: Whether the regular epoch has had its quorum for so long, and does not adopt, that it needs our engine instead.
 */
export function isHopeless(pair: Pair, opening: Opening): boolean {
  const since = pair.regular.recovery.dormant?.quorumSince ?? pair.now;
  return pair.now >= since + (isAlive(pair.regular, opening) ? adoptionMaxMs : 3 * adoptionPatienceMs);
}

/**
 * R451: Whether all in the recovery that we hear of know the same of its blocks as final, so that work is carried once.
 */
export function hasParted(pair: Pair, machine: Machine, since: number): boolean {
  const { height } = machine.chain.settled.block;
  const behind = [...machine.peers.standings.values()].some(
    ({ final, heardAt }) => final > height && pair.now - heardAt <= partingMaxMs,
  );
  const isSettled = machine.chain.decided.length === 0 && machine.chain.applied.length === 0 && !behind;
  return pair.now >= since + (isSettled ? partingMs : partingMaxMs);
}

/** A recovery ends: adopted, it becomes regular; otherwise the engine goes back to the fork. */
export function end(pair: Pair, machine: Machine, opening: Opening): void {
  stop(pair, machine);
  const chain = chainOf(machine);
  const { settled } = pair.regular.chain;
  if (isAdopted(pair, machine)) {
    reportRecovery(pair.regular, opening, 'adopted', opening.height);
    moveAll(machine, pair.regular, () => false);
    settleAdopted(pair.regular, chain.length);
    pair.emit(...pair.door.turn(pair.regular, pair.now));
    forgetRecovery(pair);
    return;
  }
  reportRecovery(pair.regular, opening, 'abandoned', opening.height);
  leave(pair, machine, opening, chain);
  if (chain.length === 0) {
    moveAll(machine, pair.regular, () => false);
    forgetRecovery(pair);
    return;
  }
  pair.emit({ kind: 'persist', record: overRecord(forever) });
  rewind(pair, opening, settled.block);
  pair.life = { kind: 'rewinding', opening, before: machine };
}

const carries = ({ regular }: Pair, { listed }: Opening): boolean => listed[0] === regular.init.self;

/** Asks for θ of the fork. */
export function rewind(pair: Pair, opening: Opening, { tensors }: { readonly tensors: Cid }): void {
  const { fork, height } = opening;
  pair.emit({ kind: 'rewind', block: fork, height, tensors, carry: carries(pair, opening) });
}

/** What must be remembered of a recovery that is given up, as long as its blocks may still become regular. */
function leave(pair: Pair, machine: Machine, opening: Opening, chain: readonly Cid[]): void {
  const name = openingName(opening);
  const end = opening.height + chain.length;
  const waiting = [...machine.work.own.keys(), ...pair.regular.work.own.keys()];
  pair.emit({ kind: 'persist', record: leftRecord(name, opening.height + 1) });
  pair.emit({
    kind: 'persist',
    record: expiredRecord(machine.work.sequence, waiting, forever),
  });
  writable(pair.regular).leftOpenings.add(name);
  if (chain.length === 0) return;
  const record = passedRecord(name, chain, end, carries(pair, opening));
  pair.emit({ kind: 'persist', record });
  restoreLeft([record], writable(pair.regular).leftOpenings, pair.passed);
}

/** The engine stands at the fork again. */
export function onRewound(pair: Pair, block: string): void {
  if (pair.life.kind !== 'rewinding' || pair.life.opening.fork !== block) return;
  const { before } = pair.life;
  for (const own of pair.regular.work.own.values()) expireOwn(pair.regular, own);
  if (before) {
    askAgain(before, pair.now);
    moveAll(before, pair.regular, () => true);
  }
  forgetRecovery(pair);
}

/** What the regular machine knows of the recovery, and how far the recovery may go on beside it. */
export function compare(pair: Pair, machine: Machine): void {
  const { dormant } = writable(pair.regular);
  if (!dormant) return;
  if (dormant.adoptable !== machine.chain.settled) {
    for (let at = machine.chain.settled; at !== dormant.adoptable && at.parent; at = at.parent)
      keepRecord(pair.regular, at);
    dormant.adoptable = machine.chain.settled;
    writable(pair.regular).progressAt = pair.now;
  }
  dormant.isCalm =
    machine.chain.decided.length === 0 &&
    [...machine.votes.views.keys()].every((view) => !ownVote(machine, view, 'finalize'));
  const { stallMs } = pair.regular.rules.run.membership;
  const isNear = dormant.quorumSince !== undefined && pair.now < dormant.quorumSince + stallMs;
  const parts = pair.life.kind === 'recovering' && pair.life.partingAt !== undefined;
  const isMuted = pair.regular.recovery.leftOpenings.has(openingName(dormant.opening));
  writable(machine).halted =
    isMuted || (awaitsAdoption(pair.regular) && isNear) ? 'all' : isNear || parts ? 'new' : 'no';
}

/** Contributions and the count of executions go on in the other machine. */
function moveAll(from: Machine, to: Machine, expires: (base: Cid) => boolean): void {
  moveWork(from, to, expires);
  countRequestsOn(to, from);
}
