/** R152, R155: While nobody trains, nothing fills a block, so an empty one hands seats over. */
import { changesBytesMax, handOverMs } from '../../defaults.ts';
import { isMember, type Machine, tipOf, votersOf } from '../machine.ts';
import { onlineAlwaysOn } from '../peers/always-on.ts';
import { quorum } from '../votes/views.ts';
import { seatsAfterStop } from './clean-stop.ts';
import { includable } from './pool.ts';
import { chooseChanges } from './waiting-changes.ts';

export function handsOver(machine: Machine): boolean {
  const { rules, round, now } = machine;
  if (isMember(machine) && seatsAfterStop(machine)) return true;
  if (!rules.run.trusted?.alwaysOn || now < round.startedAt + handOverMs) return false;
  if (!isMember(machine) || includable(machine).length > 0) return false;
  const hasStarted = tipOf(machine).state.recent.length > 0;
  const alwaysOn = hasStarted ? onlineAlwaysOn(machine) : [];
  const seated = alwaysOn.filter((peer) => votersOf(machine).includes(peer));
  const needsOthers = alwaysOn.length > 0 && seated.length < quorum(machine);
  return chooseChanges(machine, changesBytesMax, []).some(
    ({ kind, peer }) => needsOthers || kind === 'leave' || (kind === 'earned' && alwaysOn.includes(peer)),
  );
}
