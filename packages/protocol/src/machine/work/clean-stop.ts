/**
 * R154, R155: A member that stops cleanly hands its seat to peers that stay. It asks by its presence, they answer by
 * theirs, and an ordinary block changes the seats. So nothing here is durable, and no crash has anything to undo.
 */
import type { PeerId } from '@murmuration/base';
import { keepUpBlocks, stopAnswerMs } from '../../defaults.ts';
import { hasConverged } from '../../ledger/convergence.ts';
import { type Machine, membersOf, tipOf } from '../machine.ts';
import { onlineAlwaysOn } from '../peers/always-on.ts';
import { recentStanding } from '../peers/peer-activity.ts';
import { quorum } from '../votes/views.ts';
import { endNow } from './endings.ts';
import { heirsSeats } from './seats.ts';

export const isStopping = (machine: Machine, peer: PeerId): boolean =>
  peer === machine.init.self
    ? machine.speech.stop !== undefined
    : recentStanding(machine, peer)?.stops === true;

/** An empty first block would make a successor converge, and the run's last block has no changes. */
export function canChangeSeats(machine: Machine): boolean {
  const { block, state } = tipOf(machine);
  const isOpen = state.recent.length > 0 && block.height + 1 < endNow(machine).rounds;
  return Boolean(machine.rules.run.trusted?.alwaysOn) && isOpen && !machine.round.isHeld;
}

/** R154: Whether this peer's presences answer a peer that stops. */
export function offersToInherit(machine: Machine): boolean {
  const { init, work, speech, peers } = machine;
  if (!init.handsOver || init.role === 'observer' || speech.stop || work.leaving || work.gone) return false;
  if (!canChangeSeats(machine) || (init.endsWithRun && hasConverged(tipOf(machine).state))) return false;
  return [...peers.standings].some(([peer, { stops }]) => stops && isStopping(machine, peer));
}

function hasOffered(machine: Machine, peer: PeerId): boolean {
  if (peer === machine.init.self) return offersToInherit(machine);
  const standing = recentStanding(machine, peer);
  return standing?.offers === 'votes' && machine.now < standing.heardAt + stopAnswerMs;
}

/** Who stops and who stays, if a block can follow. An online member that does not answer keeps the seats as they are. */
export function answersOf(
  machine: Machine,
): { stopping: readonly PeerId[]; staying: readonly PeerId[] } | undefined {
  if (!canChangeSeats(machine) || machine.speech.stop?.isOver) return undefined;
  const { self } = machine.init;
  const members = membersOf(machine);
  const stopping = members.filter((peer) => isStopping(machine, peer));
  if (stopping.length === 0) return undefined;
  const known = new Set([...members, self, ...machine.peers.standings.keys()]);
  const staying = [...known].filter((peer) => hasOffered(machine, peer));
  const online = members.filter((peer) => peer === self || recentStanding(machine, peer));
  const haveAnswered = online.every((peer) => stopping.includes(peer) || staying.includes(peer));
  return haveAnswered && online.length >= quorum(machine) ? { stopping, staying } : undefined;
}

/** R155: The members after the next block, if it hands seats over. */
export function seatsAfterStop(machine: Machine): readonly PeerId[] | undefined {
  const answers = answersOf(machine);
  if (!answers) return undefined;
  const { block, state } = tipOf(machine);
  const heirs = answers.staying.filter(
    (peer) => (machine.peers.standings.get(peer)?.final ?? block.height) >= block.height - keepUpBlocks,
  );
  if (heirs.length > 0) return heirsSeats(machine.rules.run, state, heirs, onlineAlwaysOn(machine));
  return answers.stopping.length > 1 ? answers.stopping.slice(0, 1) : undefined;
}
