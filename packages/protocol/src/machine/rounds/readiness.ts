/**
 * When a round closes: which members we wait for, and how long. Ready latches per head.
 *
 * Who may be late and who is gone? A late member's delta is timed, also when it comes after the round: next time it is
 * waited for a bit longer than that, or not at all where that is more than the run's grace. Whoever did not come is not
 * waited for again until something of it has come. A voter votes in every round, so one of which nothing new was heard
 * since the round before closed is silent: it does not count among those of whom two thirds must be there, and gets no
 * time to propose. So who dies costs the round in which it dies, and not the next ones. Who is slow and votes still
 * counts.
 *
 * In a trusted run guests are waited for, too, and everybody for the whole grace: a slow peer sets the pace (R142).
 */

import type { PeerId } from '@murmuration/base';
import type { Contribution } from '../../block.ts';
import { derived, keepAtMost } from '../../collections.ts';
import {
  contributionsPerAuthorMax,
  depthMax,
  graceMargin,
  graceMinMs,
  longAgo,
  membersMax,
  recoveryBlocksMax,
} from '../../defaults.ts';
import { hasConverged } from '../../ledger/convergence.ts';
import { recentAuthors } from '../../state.ts';
import type { Opening } from '../../statements/opening.ts';
import { countsAsMember, epochOf, headOf, type Machine, membersOf, tipOf, votersOf } from '../machine.ts';
import { lacksAuthors } from '../peers/first-peers.ts';
import { saysItHolds } from '../peers/peer-activity.ts';
import { goneFrom, isGone } from '../votes/view-patience.ts';
import { stopView } from '../votes/views.ts';
import { agreedEnd, endNow, isAtEnd } from '../work/endings.ts';
import { admitsTrainer } from '../work/first-trainer.ts';
import { handsOver } from '../work/hand-over.ts';
import { keepPlan } from '../work/plan.ts';
import { includable } from '../work/pool.ts';
import { pausedUntil } from '../work/stragglers.ts';
import { writable } from './state.ts';

/** R220: Members that contributed to one of the last blocks; all of them where there are too few blocks to tell. */
export const expectedMembers: (machine: Machine) => readonly PeerId[] = derived(
  (machine) => [headOf(machine), membersOf(machine)],
  expectedNow,
);

function expectedNow(machine: Machine): readonly PeerId[] {
  const { state } = headOf(machine);
  if (hasConverged(state)) return [];
  if (machine.provisional) return expectedInRecovery(machine, machine.provisional);
  const members = membersOf(machine);
  const lately = recentAuthors(state);
  if (machine.rules.run.trusted && lately.size > 0) return [...lately];
  const expected = members.filter((member) => lately.has(member));
  return state.recent.length < machine.rules.run.lateHeights || expected.length === 0 ? members : expected;
}

/** Those who vote in a recovery, at first; then whoever contributed to one of its last blocks. */
function expectedInRecovery(machine: Machine, { height, listed }: Opening): readonly PeerId[] {
  const since = headOf(machine).state.recent.filter((block) => block.height > height);
  const lately = new Set(since.flatMap(({ authors }) => authors));
  const expected = membersOf(machine).filter((member) => lately.has(member));
  return since.length < machine.rules.run.lateHeights || expected.length === 0 ? listed : expected;
}

/**
 * Whether finality is so far behind, or an epoch so near its end, that there is nothing to wait for: nor is there where
 * the run has ended and founders let it go on, where no member trains and one is invited, or where an idle run hands
 * seats over.
 */
export const isUrgent = (machine: Machine): boolean => {
  const head = headOf(machine);
  const depth = head.block.height - tipOf(machine).block.height;
  return (
    depth >= depthMax ||
    (depth > 0 && head.terminal) ||
    (depth === 0 && (isAtEnd(machine) || admitsTrainer(machine) || handsOver(machine)))
  );
};

/** Whether the run, or the recovery, has no block left to propose after the head. */
export function isOver(machine: Machine): boolean {
  const { provisional } = machine;
  if (!provisional) return isAtEnd(machine) && agreedEnd(machine) === undefined;
  const last = Math.min(endNow(machine).rounds - 1, provisional.height + recoveryBlocksMax);
  return tipOf(machine).block.height >= last;
}

function restart(machine: Machine): void {
  writable(machine).of = headOf(machine).block.id;
  writable(machine).startedAt = machine.now;
  writable(machine).twoThirdsAt = undefined;
  writable(machine).readyAt = undefined;
  stopView(machine);
  keepPlan(machine, undefined);
}

/** R221: Latches readiness for the current head. Returns whether it did so now. */
export function latchReady(machine: Machine): boolean {
  const behind = machine.chain.decided.length > 0 || machine.chain.installing !== undefined;
  const eased = machine.round.readyAt !== undefined && machine.round.readyUrgently && !isUrgent(machine);
  if (eased || machine.round.of !== headOf(machine).block.id) restart(machine);
  if (machine.round.readyAt !== undefined || behind || isOver(machine)) return false;
  if (machine.round.isHeld) return false;
  if (!isUrgent(machine) && !hasEnough(machine)) return false;
  writable(machine).readyAt = machine.now;
  writable(machine).readyUrgently = isUrgent(machine);
  if (!machine.round.readyUrgently) noteClosing(machine);
  return true;
}

/** Remembers when the round closed, and who did not come. */
function noteClosing(machine: Machine): void {
  writable(machine).closings.push({ at: machine.now, voters: new Set(votersOf(machine)) });
  if (machine.round.closings.length > 2) writable(machine).closings.shift();
  for (const member of missingMembers(machine)) noteLateness(machine, member, Number.POSITIVE_INFINITY);
}

/** R223: Whether nothing new was heard of a voter since the round before closed, nor a vote for the head. */
export function isSilent(machine: Machine, voter: PeerId): boolean {
  const { init } = machine;
  const { closings, readyAt, readyUrgently } = machine.round;
  const { spokeAt } = machine.peers;
  const { lastVote } = machine.votes;
  const before = readyAt === undefined || readyUrgently ? closings.at(-1) : closings.at(-2);
  if (voter === init.self || !before?.voters.has(voter)) return false;
  const { epoch, view } = headOf(machine).block;
  const votedForIt = epoch === epochOf(machine) && (lastVote.get(voter) ?? -1) >= view;
  return !votedForIt && (spokeAt.get(voter) ?? longAgo) < before.at;
}

/** Authors of deltas that are held and fit for the next block. */
const arrivedMembers: (machine: Machine) => ReadonlySet<PeerId> = derived(
  (machine) => [includable(machine), membersOf(machine)],
  (machine) => {
    const authors = includable(machine).map(({ contribution }) => contribution.author);
    return new Set(authors.filter((author) => countsAsMember(machine, author)));
  },
);

/**
 * Members that are expected, and whose delta of this round is not there. A late one does not stand for it, but as many
 * as everybody keeps do: their author makes no other before a block has taken one.
 */
const missingMembers: (machine: Machine) => readonly PeerId[] = derived(
  (machine) => [includable(machine), expectedMembers(machine)],
  (machine) => {
    const { height } = headOf(machine).block;
    const counts = new Map<PeerId, number>();
    for (const { contribution } of includable(machine)) {
      const { author, baseHeight } = contribution;
      const count = baseHeight === height ? contributionsPerAuthorMax : 1;
      counts.set(author, (counts.get(author) ?? 0) + count);
    }
    return expectedMembers(machine).filter((member) => (counts.get(member) ?? 0) < contributionsPerAuthorMax);
  },
);

/** Who has announced a delta that builds on the head, and how presences name those of members. */
const announcedNow = derived(
  (machine: Machine) => [machine.work.pool.revision, headOf(machine), membersOf(machine)],
  (machine) => {
    const { height } = headOf(machine).block;
    const entries = [...machine.work.pool.values()].filter(
      ({ contribution: { author, baseHeight } }) => baseHeight === height && countsAsMember(machine, author),
    );
    return {
      authors: new Set(entries.map(({ contribution }) => contribution.author)),
      holdings: entries.map(({ holding }) => holding),
    };
  },
);

/** R607: A held round is not ready, so no view times out. */
export function noteHold(machine: Machine, isHeld: boolean): void {
  writable(machine).isHeld = isHeld;
  if (isHeld && machine.round.readyAt !== undefined) restart(machine);
}

/** This peer makes no deltas for now, or makes them again. */
export function noteOwnRest(machine: Machine, rests: boolean): void {
  writable(machine).rests = rests;
}

/**
 * R225: Whether a member brings nothing to this round. Only who is ready names the deltas of members, and who makes one
 * is not ready without it.
 */
function isResting(machine: Machine, member: PeerId): boolean {
  if (member === machine.init.self) return machine.round.rests;
  const standing = machine.peers.standings.get(member);
  const { authors, holdings } = announcedNow(machine);
  if (standing?.head !== headOf(machine).block.height || authors.has(member)) return false;
  return holdings.some((holding) => saysItHolds(standing, holding));
}

/**
 * R142: Whether a peer of a trusted run missed the last round, or is known to this peer only from the ledger. That takes the
 * place of silence: a slow voter may not have voted yet when the others have made their next step.
 */
function isAway(machine: Machine, peer: PeerId): boolean {
  if (peer === machine.init.self) return false;
  const lateMs = machine.round.lateness.get(peer);
  return lateMs === undefined ? !machine.peers.connected.has(peer) : lateMs === Number.POSITIVE_INFINITY;
}

/** Those of them that are waited for. */
function awaitedMembers(machine: Machine): readonly PeerId[] {
  const isAbsent = machine.rules.run.trusted ? isAway : isSilent;
  return missingMembers(machine).filter(
    (member) => !isAbsent(machine, member) && !isGone(machine, member) && !isResting(machine, member),
  );
}

function hasEnough(machine: Machine): boolean {
  if (lacksAuthors(machine, includable(machine))) return false;
  const arrived = arrivedMembers(machine);
  if (pausedUntil(machine, arrived) !== undefined) return false;
  const missing = missingMembers(machine);
  const awaited = awaitedMembers(machine);
  const counted = expectedMembers(machine).length - missing.length + awaited.length;
  if (counted > 0 && 3 * awaited.length <= counted) noteTwoThirds(machine);
  const { now } = machine;
  const { twoThirdsAt, startedAt: roundStartedAt } = machine.round;
  return (
    (awaited.length === 0 && arrived.size > 0) ||
    (twoThirdsAt !== undefined && now >= twoThirdsAt + graceFor(machine, awaited)) ||
    (arrived.size > 0 && now >= roundStartedAt + machine.rules.run.round.durationMaxMs)
  );
}

function noteTwoThirds(machine: Machine): void {
  if (machine.round.twoThirdsAt !== undefined) return;
  writable(machine).twoThirdsAt = machine.now;
  writable(machine).twoThirdsOf.set(headOf(machine).block.height, machine.now);
  keepAtMost(writable(machine).twoThirdsOf, machine.rules.run.lateHeights);
}

/** Measures how late a member's delta is, also when the round has closed without it. */
export function noteArrival(machine: Machine, { author, baseHeight }: Contribution): void {
  if (!countsAsMember(machine, author)) return;
  const since = machine.round.twoThirdsOf.get(baseHeight) ?? machine.now;
  noteLateness(machine, author, machine.now - since);
}

function noteLateness(machine: Machine, member: PeerId, lateMs: number): void {
  writable(machine).lateness.delete(member);
  writable(machine).lateness.set(member, lateMs);
  keepAtMost(writable(machine).lateness, membersMax);
}

/**
 * R222: How long members are waited for: as long as they took the last time and a bit more. Who took longer than the
 * run's grace would not come in time this time either: its delta enters a later block.
 */
function graceFor(machine: Machine, awaited: readonly PeerId[]): number {
  const { graceMs } = machine.rules.run.round;
  if (machine.rules.run.trusted) return graceMs;
  const graces = awaited.map((member) => {
    const late = machine.round.lateness.get(member);
    if (late === undefined) return graceMs;
    return late > graceMs ? graceMinMs : Math.max(graceMinMs, graceMargin * late);
  });
  return Math.min(graceMs, Math.max(...graces));
}

/** The next time at which waiting alone may make us ready. */
export function nextReadyCheck(machine: Machine): number | undefined {
  if (machine.round.readyAt !== undefined || isOver(machine)) return undefined;
  const times = [
    pausedUntil(machine, arrivedMembers(machine)) ??
      machine.round.startedAt + machine.rules.run.round.durationMaxMs,
  ];
  const awaited = awaitedMembers(machine);
  times.push(...awaited.map((member) => goneFrom(machine, member)).filter((time) => time !== undefined));
  if (machine.round.twoThirdsAt !== undefined)
    times.push(machine.round.twoThirdsAt + graceFor(machine, awaited));
  const ahead = times.filter((time) => time > machine.now);
  return ahead.length > 0 ? Math.min(...ahead) : undefined;
}

/** A machine without an engine is ready whenever there is a quorum; `undefined`: it is not. */
export function beReady(machine: Machine, since: number | undefined): void {
  writable(machine).readyAt = since;
}
