/** What is still needed is said again while nothing moves, less and less often. */

import type { BlockId } from '../../block.ts';
import {
  callersAtOnce,
  callersWithNews,
  certificatesMax,
  depthMax,
  rebroadcastGrowth,
  rebroadcastMaxMs,
  rebroadcastMs,
  rushShowsMs,
  voterShowsMs,
  votesMax,
} from '../../defaults.ts';
import { encodeList } from '../../ledger/block-record.ts';
import { epochOf, headOf, isMember, type Machine, tipOf, votersOf } from '../machine.ts';
import { isAlwaysOn } from '../peers/always-on.ts';
import { offersToTrain } from '../peers/first-peers.ts';
import { openEvidence, votesBy } from '../votes/accusations.ts';
import { openingStatements } from '../votes/known-openings.ts';
import { ownProposal } from '../votes/own-signatures.ts';
import { waitingOwn } from '../work/own-contributions.ts';
import { ownRequests } from '../work/own-requests.ts';
import { certificatesFrom } from './answers.ts';
import {
  asksForMembership,
  isFormerVoter,
  isVoter,
  repeatPresence,
  standsInForVoters,
  worthSaying,
} from './presences.ts';
import { writable } from './state.ts';

/**
 * The proposals of blocks that are notarized and not final, one for each block, newest last; with them goes the list of
 * their contributions. Who has skipped such a view goes on only above its block, and the proposer may be gone.
 */
function notarizedProposals(machine: Machine): Uint8Array[] {
  const chosen = new Map<BlockId, Uint8Array>();
  for (const [, { notarized, proposal }] of [...machine.votes.views].sort(([a], [b]) => a - b)) {
    const block = notarized?.block;
    if (!proposal?.record || block === undefined || proposal.proposal.block !== block) continue;
    const { header } = proposal.proposal;
    if (!chosen.has(block) || header.view === proposal.proposal.view) chosen.set(block, proposal.bytes);
    const bytes = encodeList(proposal.record.announcements);
    machine.out.serve.push({ kind: 'serve', blob: header.list, bytes });
  }
  return [...chosen.values()].slice(-depthMax - 1);
}

/** R341: Whether nothing is under way here: everybody trains, and who missed the end of the round will say so. */
function isCalm(machine: Machine): boolean {
  const { settled } = machine.chain;
  const { readyAt } = machine.round;
  const { openings, ownProposals, ownVotes } = machine.votes;
  const { elsewhere } = machine.peers;
  const { returning } = machine.speech;
  const isRegular =
    !machine.provisional && !machine.recovery.dormant && openings.size === 0 && elsewhere.size === 0;
  const isDone = ownVotes.size === 0 && ownProposals.size === 0 && headOf(machine) === settled;
  const waits = readyAt !== undefined && isVoter(machine);
  return isRegular && isDone && !waits && returning.size === 0 && !asksForMembership(machine);
}

/** When a voter must be heard again so that nobody takes it for gone; only where survivors may open a recovery. */
const showsItselfAt = (machine: Machine): number =>
  machine.rules.run.membership.stallMs > 0 && isVoter(machine)
    ? machine.speech.published.at + voterShowsMs
    : Number.POSITIVE_INFINITY;

/** In calm times a few voters at a time say where all stand; more of them when guests' deltas have come. */
function hasItsTurn(machine: Machine): boolean {
  const voters = votersOf(machine);
  const index = voters.indexOf(machine.init.self);
  const atOnce = worthSaying(machine).length > 0 ? callersWithNews : callersAtOnce;
  const first = atOnce * (machine.chain.settled.block.height + machine.speech.repeats);
  return index >= 0 && (index + first) % voters.length < atOnce;
}

/**
 * R340: Sends everything again that somebody may have missed and that still matters. Who has just connected gets its
 * own votes back: it may have been restored from a backup.
 */
export function rebroadcast(machine: Machine): void {
  const isFormer = isFormerVoter(machine);
  const speaks = isFormer || !isCalm(machine) || hasItsTurn(machine) || machine.now >= showsItselfAt(machine);
  if (speaks || offersToTrain(machine) || isAlwaysOn(machine) || standsInForVoters(machine))
    repeatPresence(machine);
  const statements = machine.out.repeated;
  statements.push(...waitingOwn(machine).map(({ bytes }) => bytes));
  statements.push(...ownRequests(machine));
  for (const { statement } of machine.work.changes.values()) statements.push(statement);
  for (const { statement } of machine.work.endings.values()) statements.push(statement);
  statements.push(...openEvidence(machine));
  statements.push(...openingStatements(machine));
  if (!isMember(machine) && !isFormer) return;
  for (const view of [machine.votes.view - 1, machine.votes.view]) {
    const proposal = ownProposal(machine, view);
    if (proposal) statements.push(proposal);
  }
  if (machine.speech.repeats > 0) statements.push(...notarizedProposals(machine));
  if (speaks)
    statements.push(
      ...certificatesFrom(machine, Math.max(machine.votes.floor, machine.votes.view - certificatesMax)),
    );
  const votes = [...machine.votes.ownVotes.values()].slice(-votesMax);
  statements.push(...votes);
  for (const peer of machine.speech.returning.keys())
    statements.push(...votesBy(machine, peer, machine.votes.floor));
}

/** What must change to count as progress. */
const progressMark = (machine: Machine): string =>
  [
    epochOf(machine),
    machine.votes.view,
    headOf(machine).block.id,
    tipOf(machine).block.height,
    machine.work.sequence,
  ].join('/');

/**
 * Re-broadcasts when nothing has moved for a while; returns when to look again. Where something always moves, a voter
 * still says where it stands: newcomers learn it from nobody else.
 */
export function nextRebroadcast(machine: Machine): number {
  const mark = progressMark(machine);
  const at = machine.timers.get('rebroadcast');
  if (mark !== machine.speech.progressMark) {
    const isRush = machine.speech.repeats === 0;
    const spokeAt = Math.max(machine.startedAt, machine.speech.published.at);
    if (isRush && machine.now >= spokeAt + rushShowsMs) repeatPresence(machine);
    writable(machine).progressMark = mark;
    writable(machine).rebroadcastDelay = rebroadcastMs;
    writable(machine).repeats = 0;
    return machine.now + rebroadcastMs;
  }
  if (at !== undefined && at > machine.now) return at;
  rebroadcast(machine);
  writable(machine).rebroadcastDelay = Math.min(
    rebroadcastMaxMs,
    machine.speech.rebroadcastDelay * rebroadcastGrowth,
  );
  writable(machine).repeats++;
  const showsAt = Math.max(showsItselfAt(machine), machine.now + rebroadcastMs);
  return Math.min(machine.now + machine.speech.rebroadcastDelay, showsAt);
}
