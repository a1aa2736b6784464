/** The findings of a data directory. Needs the newest rounds only, not the ledger's history. */
import { genesisHeightOf, type RunConfig } from '@murmuration/base';
import { lastPort, type PeerStatus, type RoundMetrics, roundMetrics, usualPort } from '@murmuration/peer';
import { askedInWords, quorumOf } from '@murmuration/protocol';
import type { Store } from '@murmuration/store';
import { opensWithout } from '../govern/signed-opening.ts';
import { wayOnWithout } from '../govern/way-on.ts';
import { type Finding, findingsOf } from './findings.ts';
import { latelyRounds } from './participants.ts';
import type { RunStatus } from './status.ts';

/** The port to forward: where the peer listened last, is to listen, or was dialled in vain. */
function portOf(store: Store, status: PeerStatus | undefined): number | undefined {
  const tried = status?.surroundings?.tried.map(({ address }) => Number(/\/tcp\/(\d+)/.exec(address)?.[1]));
  return lastPort(store) || usualPort(store) || tried?.find((port) => port > 0);
}

export function readFindings(
  store: Store,
  run: RunConfig,
  summary: RunStatus,
  rounds: readonly RoundMetrics[] = roundMetrics(store, summary.round - latelyRounds + 1),
): readonly Finding[] {
  const saved = summary.status ?? undefined;
  const isRunning = summary.pid !== null;
  const asked = run.privacy?.asked;
  const pending = saved?.status.amendment;
  return findingsOf({
    amendment: pending?.successors.includes(summary.runId) ? undefined : pending,
    nowMs: Date.now(),
    isRunning,
    saved,
    quorum: quorumOf(run.quorum, saved?.status.voters ?? run.founders.length),
    certifiedMs: rounds.filter(({ round }) => round > genesisHeightOf(run)).map(({ timeMs }) => timeMs),
    port: portOf(store, saved?.status),
    heldSince: summary.evaluations?.held?.round,
    isFounder: run.founders.includes(summary.peer),
    isAmended: run.follows !== undefined,
    privacy: asked ? askedInWords(asked) : undefined,
    wayOnWithout: (missing) =>
      !isRunning && opensWithout(store, missing)
        ? { kind: 'reopen', commands: [['start']] }
        : wayOnWithout(run, { self: summary.peer, members: saved?.roster ?? run.founders, missing }),
  });
}
