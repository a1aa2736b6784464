/** R226: Where no member trains, nothing fills a block, so an empty one admits an invited member. */
import { type Machine, tipOf } from '../machine.ts';
import { endNow } from './endings.ts';
import { isReadyFor, stalenessOf } from './waiting-changes.ts';

export function admitsTrainer(machine: Machine): boolean {
  const { rules, round, work, provisional } = machine;
  if (!round.rests || work.changes.size === 0 || rules.run.trusted || provisional) return false;
  const { state, block } = tipOf(machine);
  if (state.members.length > 1 && state.tokens > 0) return false;
  if (block.height + 1 >= endNow(machine).rounds) return false;
  return [...work.changes.values()].some(
    ({ change }) =>
      change.kind === 'admit' &&
      change.invitation.role === 'member' &&
      isReadyFor(machine, change) &&
      !stalenessOf(machine, change),
  );
}
