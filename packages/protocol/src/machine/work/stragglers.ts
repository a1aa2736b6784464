/** R146: A trusted run that outpaces a newcomer pauses for it. Once it is in a block, R142 waits for it. */
import type { PeerId } from '@murmuration/base';
import type { Contribution } from '../../block.ts';
import { keepAtMost } from '../../collections.ts';
import { membersMax } from '../../defaults.ts';
import { recentAuthors } from '../../state.ts';
import { headOf, type Machine } from '../machine.ts';
import { writable } from './state.ts';

/** Whether a contribution that no block can take is news of a straggler. */
export function isStraggling(machine: Machine, { author, sequence, baseHeight }: Contribution): boolean {
  const { block, state } = headOf(machine);
  return (
    machine.rules.run.trusted !== undefined &&
    author !== machine.init.self &&
    baseHeight < block.height &&
    sequence > (machine.work.stragglers.get(author)?.sequence ?? -1) &&
    !recentAuthors(state).has(author) &&
    !state.convicted.includes(author)
  );
}

export function noteStraggler(machine: Machine, { author, sequence }: Contribution): void {
  const { graceMs } = machine.rules.run.round;
  const { stragglers } = writable(machine);
  const before = stragglers.get(author);
  // One that never catches up costs half of the time at most.
  const until = before && machine.now < before.until + graceMs ? before.until : machine.now + graceMs;
  stragglers.set(author, { sequence, until });
  keepAtMost(stragglers, membersMax);
}

/** When the pause ends, if the round waits for a straggler that is not among those who have `arrived`. */
export function pausedUntil(machine: Machine, arrived: ReadonlySet<PeerId>): number | undefined {
  const lately = recentAuthors(headOf(machine).state);
  for (const [peer, { until }] of machine.work.stragglers)
    if (until > machine.now && !arrived.has(peer) && !lately.has(peer)) return until;
  return undefined;
}
