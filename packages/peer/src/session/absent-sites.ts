/**
 * A classifier or a regression fits only the sites that train, so a site pauses once it is `lateHeights` rounds ahead of
 * another. After a warm restart it waits at once: three rounds at that learning rate cost an absent site 25 points of
 * accuracy. The site that is furthest behind never pauses, so its return always resumes the run.
 */
import type { PeerId } from '@murmuration/base';
import type { RosterView } from '@murmuration/protocol';
import { excludedPeers } from '../connecting/stored-exclusions.ts';
import type { RunAttachment } from '../running/attachment.ts';
import type { EngineAttachment, EngineScope } from '../running/engine-attachment.ts';

function watchSites(scope: EngineScope, spent: ReadonlySet<PeerId>): EngineAttachment {
  const { run, self, store, rest, life } = scope;
  // Class sums and secure aggregation wait by their own rules, and an amendment may have ended the weights by samples.
  if (!scope.trains || run.aggregation.weights !== 'samples' || run.probe || run.sites)
    return { onStarted: () => rest.note({ reason: 'site-absent' }, false) };
  function look(): void {
    const { roster, converged, phase, head, schedule }: RosterView = scope.view();
    const { samples = [] } = roster ?? {};
    const own = samples.find(({ peer }) => peer === self)?.height ?? 0;
    const restartedAt = head.height - (schedule?.round ?? head.height);
    const due = Math.max(own - run.lateHeights + 1, own >= restartedAt ? restartedAt : 0);
    // Only a contribution wakes the sites of a converged run.
    const behind = converged || phase === 'ended' ? [] : samples.filter(({ height }) => height < due);
    const peers = behind
      .map(({ peer }) => peer)
      .filter((peer) => !spent.has(peer) && !excludedPeers(store).includes(peer));
    if (!life.signal.aborted) rest.note({ reason: 'site-absent', peers }, peers.length > 0);
  }
  return { look, onStarted: look, onSettled: async () => look() };
}

/** Nobody waits for a site whose privacy budget is spent. */
export function attachAbsentSites(): RunAttachment {
  const spent = new Set<PeerId>();
  return {
    handle(event) {
      if (event.kind === 'status') for (const peer of event.status.budgets?.spent ?? []) spent.add(peer);
    },
    onEngine: (scope) => watchSites(scope, spent),
  };
}
