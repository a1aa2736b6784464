import { isStatisticsOnly } from '@murmuration/base';
import { blobProtocol } from '@murmuration/network';
import { sleep } from '../clock.ts';
import {
  lastRoundLingerMs,
  lingerMs,
  newcomerLingerMs,
  servingBytesMin,
  servingLingerMs,
  studyLingerMs,
} from '../defaults.ts';
import { PeerError } from '../errors.ts';
import type { PeerEvent } from '../events/peer-event.ts';
import type { Sessions } from '../session/sessions.ts';
import type { PeerScope, RunScope } from './attachment.ts';

export const isLastRound = (event: PeerEvent): event is PeerEvent & { readonly round: number } =>
  ['ended', 'converged', 'budgets-spent'].includes(event.kind);

/** Throws `PeerError` `nothing-trained`. */
export function checkHasTrained({ kind, round }: PeerEvent & { readonly round: number }): void {
  if (kind === 'budgets-spent' && round === 0)
    throw new PeerError(
      'The run has trained nothing: the privacy budget of its data was spent before the first round. ' +
        'Use the model of the earlier run, or train on records of other people with --privacy-new-cohort.',
      { code: 'nothing-trained' },
    );
}

/**
 * Stays after the last round: for its own engine, for the features, for peers that are behind or still downloading, and
 * in a converged run for a newcomer on its way to its first round, or a private peer on its way to the next.
 * Returns false if the run resumes.
 */
export async function linger(
  round: number,
  sessions: Sessions,
  { run, network, life }: RunScope,
  peer: PeerScope,
): Promise<boolean> {
  const servedBytes = (): number => network.traffic().byProtocol[blobProtocol]?.sent ?? 0;
  const lookMs = isStatisticsOnly(run) ? studyLingerMs : lingerMs;
  for (let waitedMs = 0; ;) {
    const servedBefore = servedBytes();
    await sleep(peer.clock, lookMs, life.signal);
    const wantedMs = Math.max(
      servedBytes() - servedBefore >= servingBytesMin ? servingLingerMs : 0,
      ...peer.attachments().map((each) => each.lingerMs?.() ?? 0),
    );
    const mayResume = sessions.isReloading && peer.view()?.phase !== 'ended';
    if (mayResume || wantedMs === Number.POSITIVE_INFINITY) continue;
    waitedMs += lookMs;
    if (waitedMs < wantedMs) continue;
    const session = sessions.current;
    const isApplying = session?.view.phase === 'ended' && session.finalRound === undefined;
    if (isApplying && waitedMs < lastRoundLingerMs) continue;
    if (!session || session.view.phase === 'ended') return true;
    if (peer.attachments().some((each) => each.isOver?.())) return true;
    const { head, members, guests = [] } = session.view;
    if (!session.is('converged') || head.height !== round) return false;
    const known = [...members, ...guests.map((guest) => guest.peer)];
    const awaited = network.connected().filter((one) => !known.includes(one) || sessions.unfinished.has(one));
    if (waitedMs >= newcomerLingerMs || awaited.length === 0) return true;
  }
}
