/** R145: A coordinator is a founder of a trusted run that has never contributed. It has a seat while it is online. */
import type { PeerId } from '@murmuration/base';
import { longAgo, presentMs } from '../../defaults.ts';
import { isMember, type Machine, membersOf, tipOf } from '../machine.ts';
import { isGone } from '../votes/view-patience.ts';

export function isCoordinator(machine: Machine, peer: PeerId): boolean {
  const { trusted, founders } = machine.rules.run;
  if (!trusted || !founders.includes(peer)) return false;
  const { members, guests } = tipOf(machine).state;
  return ![...members, ...guests].some((known) => known.peer === peer && known.tokens > 0);
}

/** A round may take longer than `presentMs`, so a statement since the previous round closed counts, too. */
function isOnline(machine: Machine, peer: PeerId): boolean {
  if (peer === machine.init.self) return true;
  const { spokeAt, standings } = machine.peers;
  const heardAt = Math.max(spokeAt.get(peer) ?? longAgo, standings.get(peer)?.heardAt ?? longAgo);
  const since = Math.min(machine.now - presentMs, machine.round.closings[0]?.at ?? machine.now);
  return heardAt >= since && !isGone(machine, peer);
}

/** Whether this peer's presences offer votes. */
export const offersToVote = (machine: Machine): boolean =>
  !isMember(machine) &&
  !machine.work.leaving &&
  !machine.work.gone &&
  !machine.speech.stop &&
  isCoordinator(machine, machine.init.self);

/** Those that are online, and have a seat or ask for one. */
export const onlineCoordinators = (machine: Machine): readonly PeerId[] =>
  machine.rules.run.founders
    .filter((peer) => isCoordinator(machine, peer) && isOnline(machine, peer))
    .filter(
      (peer) => membersOf(machine).includes(peer) || machine.peers.standings.get(peer)?.offers === 'votes',
    );
