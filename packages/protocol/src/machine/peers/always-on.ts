/** R150: Which peers are always on, according to their presences. */
import type { PeerId } from '@murmuration/base';
import { presentMs } from '../../defaults.ts';
import { type Machine, membersOf, tipOf } from '../machine.ts';
import { recentStanding } from './peer-activity.ts';

/** Whether this peer's presences have `alwaysOn`. */
export const isAlwaysOn = ({ init, rules, work, speech }: Machine): boolean =>
  Boolean(init.alwaysOn && rules.run.trusted?.alwaysOn) && !work.leaving && !work.gone && !speech.stop;

/** A peer that is still catching up would stall the run, and so would one that has left since its presence. */
function finalMinOf(machine: Machine, peer: PeerId): number {
  const { block, state } = tipOf(machine);
  const retired = state.guests.find((guest) => guest.peer === peer && guest.rounds === 0);
  return Math.max(block.height - machine.rules.run.lateHeights, retired?.seen ?? 0);
}

/** Those that are online, members first. */
export function onlineAlwaysOn(machine: Machine): readonly PeerId[] {
  const members = membersOf(machine);
  return [...new Set([...members, ...machine.peers.standings.keys()])].filter((peer) => {
    if (peer === machine.init.self) return isAlwaysOn(machine);
    const standing = recentStanding(machine, peer);
    return standing?.alwaysOn && (members.includes(peer) || standing.final >= finalMinOf(machine, peer));
  });
}

/** Right after its start, a peer cannot tell an absent member from one whose presence is still to come. */
export const knowsMembers = (machine: Machine): boolean =>
  machine.now >= machine.startedAt + presentMs ||
  membersOf(machine).every((peer) => peer === machine.init.self || machine.peers.standings.has(peer));
