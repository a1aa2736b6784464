/** R146: A trusted run that outpaces a newcomer pauses for it. Once it is in a block, R142 waits for it. */
import type { PeerId } from '@murmuration/base';
import { genesisHeightOf } from '@murmuration/base';
import type { Contribution } from '../../block.ts';
import { keepAtMost } from '../../collections.ts';
import { membersMax, pauseGracesMax } from '../../defaults.ts';
import { recentAuthors } from '../../state.ts';
import type { Presence } from '../../statements/statement.ts';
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

/** Stragglers share one pause, and as much time without one follows: any number of them cost half of the time at most. */
export function noteStraggler(
  machine: Machine,
  { author, sequence }: Pick<Contribution, 'author' | 'sequence'>,
): void {
  const { now, rules } = machine;
  const { stragglers } = writable(machine);
  const lately = recentAuthors(headOf(machine).state);
  const [current] = [...stragglers]
    .filter(([peer, { since, until }]) => !lately.has(peer) && now - until < until - since)
    .map(([, pause]) => pause)
    .sort((a, b) => b.until - a.until);
  const [{ graceMs }, last] = [rules.run.round, stragglers.get(author)];
  const pauseMs = Math.min(
    Math.max(graceMs, last ? 2 * (last.until - last.since) : 0),
    pauseGracesMax * graceMs,
  );
  stragglers.set(author, { since: now, until: now + pauseMs, ...current, sequence });
  keepAtMost(stragglers, membersMax);
}

/** An offer to train asks for a pause, except at the first block, where every newcomer makes one (R144). */
export function noteOffer(machine: Machine, { peer, offers, head }: Presence): void {
  const { block, state } = headOf(machine);
  if (offers !== 'training' || head <= genesisHeightOf(machine.rules.run) || head >= block.height) return;
  if (recentAuthors(state).has(peer)) return;
  noteStraggler(machine, { author: peer, sequence: machine.work.stragglers.get(peer)?.sequence ?? -1 });
}

/** A straggler whose last connection has closed is not waited for. */
export function endPause(machine: Machine, peer: PeerId): void {
  const { stragglers } = writable(machine);
  const pause = stragglers.get(peer);
  if (pause) stragglers.set(peer, { ...pause, until: Math.min(pause.until, machine.now) });
}

/** When the pause ends, if the round waits for a straggler that is not among those who have `arrived`. */
export function pausedUntil(machine: Machine, arrived: ReadonlySet<PeerId>): number | undefined {
  const lately = recentAuthors(headOf(machine).state);
  for (const [peer, { until }] of machine.work.stragglers)
    if (until > machine.now && !arrived.has(peer) && !lately.has(peer)) return until;
  return undefined;
}
