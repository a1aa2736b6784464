/** R144: Before its first certified work, a trusted run waits until `minPeers` peers are ready to train. */

import type { PeerId } from '@murmuration/base';
import type { Contribution } from '../../block.ts';
import { headOf, type Machine } from '../machine.ts';
import { recentStanding } from './peer-activity.ts';

/** How many authors the next block needs; 0 once training has started, and in other runs. */
function authorsNeeded(machine: Machine): number {
  const { trusted } = machine.rules.run;
  return trusted && headOf(machine).state.tokens === 0 ? (trusted.minPeers ?? 1) : 0;
}

/** Whether this peer's presences offer training. */
export const offersToTrain = (machine: Machine): boolean =>
  authorsNeeded(machine) > 0 && machine.init.role !== 'observer' && !machine.round.rests;

export const isReadyToTrain = (machine: Machine, peer: PeerId): boolean =>
  recentStanding(machine, peer)?.offers === 'training';

/** How many more training peers the run waits for. */
export function peersMissing(machine: Machine): number {
  const needed = authorsNeeded(machine);
  if (needed === 0) return 0;
  const others = [...machine.peers.standings].filter(([peer]) => isReadyToTrain(machine, peer));
  return Math.max(0, needed - others.length - Number(offersToTrain(machine)));
}

/** Whether these contributions are too few for the run's first block. */
export function lacksAuthors(
  machine: Machine,
  entries: readonly { readonly contribution: Contribution }[],
): boolean {
  const needed = authorsNeeded(machine);
  return needed > 0 && new Set(entries.map(({ contribution }) => contribution.author)).size < needed;
}
