/** Peers that are online at different times: who must be online, and whom a run waits for. */

import { attendanceOf, isStatisticsOnly, type RunConfig } from '@murmuration/base';
import type { PeerStatus } from '@murmuration/peer';
import { shortName, withNickname } from './peer-names.ts';
import { printable } from './text-width.ts';

const namedMax = 3;

function namesOf(peers: NonNullable<PeerStatus['unfinished']>, conjunction: 'and' | 'or'): string {
  const names = peers.slice(0, namedMax).map(({ peer, nickname }) => withNickname(shortName(peer), nickname));
  const more = peers.length > namedMax ? [`${peers.length - namedMax} more`] : [];
  return [...names, ...more].join(` ${conjunction} `);
}

export const lacksQuorum = ({ waitsFor, withoutQuorum }: PeerStatus): boolean =>
  waitsFor?.cause === 'quorum' || withoutQuorum !== undefined;

export const trainsAlone = ({ withoutQuorum: alone, rests }: PeerStatus): boolean =>
  alone !== undefined && alone.steps < alone.stepsMax && !rests;

/** The state of a running peer, and its details; empty unless another peer's absence matters. */
export function absenceParts(status: PeerStatus): readonly string[] {
  const { waitsFor, withoutQuorum: alone, unfinished, trusted } = status;
  if (unfinished && trusted?.converged)
    return [`finished, except for the files of ${namesOf(unfinished, 'and')}`];
  if (alone && trainsAlone(status))
    return ['training alone until a friend is online', `${alone.steps} of ${alone.stepsMax} steps`];
  if (!waitsFor && !alone) return [];
  const names = waitsFor && namesOf(waitsFor.peers, waitsFor.needed < waitsFor.peers.length ? 'or' : 'and');
  return [
    `waiting for ${names ?? 'a friend'}${lacksQuorum(status) ? ' to come online' : ' to send a delta'}`,
    ...(alone?.steps ? ['your work is saved and will be shared then'] : []),
  ];
}

export function whoMustBeOnline(run: RunConfig): string {
  const { trusted, probe } = run;
  const attendance = attendanceOf(run);
  if (attendance === 'sites') return 'All sites must be online at the same time.';
  const joining = 'To join, a peer of the run must be online.';
  if (probe)
    return `${joining} Each site sends its class sums once, and may then stop. Fine-tuning without differential privacy needs all sites online.`;
  if (attendance === 'quorum') return `${joining} Rounds need a quorum of its members online.`;
  return (
    `${joining} Afterwards you can train at different times, and must be online together for about two minutes ` +
    `now and then to exchange your work.${trusted?.alwaysOn ? ' A peer with --always-on removes that need.' : ''}`
  );
}

export const endedWarning = (run: RunConfig): string =>
  isStatisticsOnly(run)
    ? 'This study is complete. For another analysis, create a new run.'
    : 'This run has ended. Whoever joins gets the model, but trains nothing unless the founders run `murmur extend`.';

/** What to pass on with a link. */
export const invitationLines = (run: RunConfig, baseModel: string | undefined): readonly string[] => [
  ...(baseModel ? [`Base model: ${printable(baseModel)}`] : []),
  whoMustBeOnline(run),
];
