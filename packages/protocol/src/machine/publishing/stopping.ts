/** R154, R156: What is sent during a clean stop, and how long the peer that stops stays. */
import type { PeerId } from '@murmuration/base';
import { longAgo, stopAnswerMs, stopNoticeMs, stopWaitMs } from '../../defaults.ts';
import { epochOf, isMember, type Machine, membersOf, report, setTimer, tipOf } from '../machine.ts';
import type { Report } from '../report.ts';
import { quorum } from '../votes/views.ts';
import {
  answersOf,
  canChangeSeats,
  isStopping,
  offersToInherit,
  seatsAfterStop,
} from '../work/clean-stop.ts';
import { sendPresence } from './presences.ts';
import { type Stop, writable } from './state.ts';

export function askToStop(machine: Machine): void {
  const { now } = machine;
  writable(machine).stop ??= {
    since: now,
    epoch: epochOf(machine),
    epochSince: now,
    hadSeat: false,
    announcedAt: longAgo,
    isOver: false,
  };
}

/** Whether a quorum of the members has shown the block that retired this peer. */
function isConfirmed(machine: Machine): boolean {
  const retiredAt = tipOf(machine).state.guests.find(({ peer }) => peer === machine.init.self)?.seen ?? 0;
  const knows = (peer: PeerId): boolean =>
    machine.votes.lastVote.has(peer) || (machine.peers.standings.get(peer)?.final ?? -1) >= retiredAt;
  return membersOf(machine).filter(knows).length >= quorum(machine);
}

/** R156: Whether a peer that stops has a reason to stay a moment longer. */
function isNeeded(machine: Machine, { since, epochSince, hadSeat }: Stop): boolean {
  const { now, peers } = machine;
  if (peers.connected.size === 0 || now >= since + stopWaitMs) return false;
  if (hadSeat && !isMember(machine)) return !isConfirmed(machine) || machine.chain.decided.length > 0;
  if (!canChangeSeats(machine)) return false;
  // A block that seats this peer may be under way, and the others may lack its last votes.
  if (now < epochSince + stopNoticeMs) return true;
  if (!hadSeat) return membersOf(machine).some((peer) => isStopping(machine, peer));
  if (seatsAfterStop(machine) || answersOf(machine)?.staying.length) return true;
  return now < epochSince + stopAnswerMs && [...peers.connected].some((peer) => !isStopping(machine, peer));
}

function voteOf(machine: Machine, { hadSeat }: Stop): Extract<Report, { kind: 'stopping' }>['vote'] {
  const { members, guests } = tipOf(machine).state;
  if (!hadSeat || members.length + guests.length + machine.peers.connected.size === 1) return 'none';
  if (isMember(machine)) return 'kept';
  return isConfirmed(machine) ? 'handed-over' : 'unconfirmed';
}

/** Repeats the request and the answer, also after each block, and reports when this peer may stop. */
export function followStops(machine: Machine): void {
  const { now, speech, chain } = machine;
  const { stop } = writable(machine);
  const hasNewBlock = speech.published.of !== chain.settled.block.id;
  if (hasNewBlock && offersToInherit(machine)) sendPresence(machine, []);
  if (!stop || stop.isOver) return;
  stop.hadSeat ||= isMember(machine);
  if (stop.epoch !== epochOf(machine)) Object.assign(stop, { epoch: epochOf(machine), epochSince: now });
  if (hasNewBlock || now >= stop.announcedAt + stopNoticeMs) {
    stop.announcedAt = now;
    sendPresence(machine, []);
  }
  stop.isOver = !isNeeded(machine, stop);
  const nextAt = Math.min(stop.announcedAt + stopNoticeMs, stop.since + stopWaitMs);
  setTimer(machine, 'stop', stop.isOver ? undefined : nextAt);
  if (stop.isOver)
    report(machine, { kind: 'stopping', vote: voteOf(machine, stop), members: membersOf(machine) });
}
