/** Where a peer is, in rows that have a name and some parts. */

import type { PeerStatus } from '@murmuration/peer';
import { driftInWords } from '@murmuration/run';
import {
  formatBytes,
  formatCount,
  formatDuration,
  formatShare,
  lossInWords,
} from '@murmuration/system/command';
import { absenceParts, lacksQuorum, trainsAlone } from './absence-in-words.ts';
import { restInBrief } from './limits-in-words.ts';
import { metricParts } from './metrics-in-words.ts';
import { peersInWords } from './peer-names.ts';
import { isQueued, mergedParts, poolParts } from './pool-in-words.ts';
import { spentInBrief } from './privacy-in-words.ts';
import { probeParts } from './probe-in-words.ts';
import { waitingForPeers } from './stall-in-words.ts';

export interface StatusRow {
  readonly name: string;
  readonly parts: readonly string[];
}

const phases: Readonly<Record<PeerStatus['phase'], string | undefined>> = {
  starting: 'starting',
  syncing: 'syncing with other peers',
  running: undefined,
  diverged: 'diverged, reloading the state',
  conflict: 'stopped: ledger fork',
  ended: 'the run is over',
};

const isHeld = (amendment: PeerStatus['amendment']): boolean =>
  amendment !== undefined && amendment.needs !== 'signatures';

const phaseParts = (status: PeerStatus): readonly string[] => {
  const [absence, phase] = [absenceParts(status), phaseInWords(status)];
  return absence.length > 0 || !phase ? absence : [phase];
};

/** A founder that nobody has joined yet has only itself to catch up with. */
const phaseInWords = ({
  phase,
  members,
  connected,
  trusted,
  amendment,
  volunteer,
}: PeerStatus): string | undefined => {
  if (isHeld(amendment)) return 'stopped at an amendment';
  if (volunteer?.state === 'queued') return 'no training or downloads until your turn';
  if (trusted?.converged) return 'converged';
  if (trusted?.peersMissing && phase === 'running') return waitingForPeers(trusted.peersMissing);
  return phase === 'syncing' && members === 1 && connected === 0 ? 'preparing the model' : phases[phase];
};

/** Members vote, also those that only observe. */
export function roleInWords({ role, trains, trusted, volunteer, secure }: PeerStatus): string {
  if (secure?.training === false) return trains ? 'site' : 'observer';
  if (volunteer) return 'volunteer';
  if (trusted && trains) return role === 'member' ? 'trains and votes' : 'trains';
  return trains === false && role !== 'observer' ? `${role}, not training` : role;
}

/** Without more than half of the members no round is certified, whoever has a vote. Friends get `absenceParts` instead. */
export const lacksMembers = ({
  phase,
  members,
  membersConnected,
  trusted,
  wait,
  pools,
  role,
  secure,
  waitsFor,
}: PeerStatus): boolean =>
  !waitsFor &&
  secure?.training !== false &&
  (!pools || role === 'member') &&
  phase === 'running' &&
  !trusted?.converged &&
  2 * (membersConnected + (wait?.relayed.length ?? 0)) <= members;

const ownRole = ({ role, trains }: PeerStatus): string =>
  role === 'member'
    ? `including this peer${trains === false ? ' (observer)' : ''}`
    : `this peer is ${role === 'observer' ? 'an observer' : 'a guest'}`;

/** Rounds that take less would only flicker. */
const momentMs = 10_000;

const certifiedInWords = (passedMs: number): string =>
  passedMs < momentMs ? 'certified just now' : `certified ${formatDuration(passedMs)} ago`;

/** `certifiedMs`: how long ago the newest round was certified, if one was while this process ran. */
function roundRow(status: PeerStatus, certifiedMs: number | undefined): StatusRow {
  const phase = phaseInWords(status);
  if (status.secure?.training === false) return { name: 'study', parts: [phase ?? 'summing'] };
  if (phase && isQueued(status)) return { name: 'waiting', parts: [phase] };
  const parts = phaseParts(status);
  return {
    name: 'round',
    parts: [
      status.trusted?.earlyStopping ? `${status.round}` : `${status.round} of ${status.rounds}`,
      ...parts,
      ...(lacksMembers(status) ? ['waiting for more members'] : []),
      ...(certifiedMs === undefined || parts.length > 0 ? [] : [certifiedInWords(certifiedMs)]),
    ],
  };
}

const connectedInWords = ({ connected, pool }: PeerStatus): string =>
  connected === 0
    ? `${pool?.volunteers ? 'only volunteers' : 'no peers'} connected`
    : `${peersInWords(connected)} connected`;

/** Older releases did not note it. */
export const reachParts = ({ surroundings, volunteer }: Partial<PeerStatus>): readonly string[] =>
  surroundings?.reachable === false && !volunteer ? ['not reachable (NAT?)'] : [];

export const trainingParts = (status: PeerStatus): readonly string[] => {
  const { phase, trains, loss, unit, tokensPerSecond, stepProgress, time, rests } = status;
  const { privacy, trusted, amendment, volunteer, secure } = status;
  if (secure?.training === false) return [];
  if (isHeld(amendment) || trains === false || phase === 'ended' || trusted?.converged) return [];
  if (rests) return [lossInWords(loss, unit), restInBrief(rests)];
  if (volunteer && volunteer.state !== 'placed') return [];
  if ((status.waitsFor || lacksQuorum(status)) && !trainsAlone(status)) return [];
  const step = stepProgress === undefined ? [] : [`step ${Math.floor(100 * stepProgress)} % done`];
  if (status.probe && status.probe.stage !== 'tuning')
    return stepProgress === undefined
      ? []
      : [`encoding the records, ${Math.floor(100 * stepProgress)} % done`];
  if (tokensPerSecond === 0)
    return loss === undefined
      ? [`first ${step[0] ?? 'step in progress'}`]
      : [...step, lossInWords(loss, unit)];
  return [
    ...step,
    lossInWords(loss, unit),
    `${tokensPerSecond < 10 ? Number(tokensPerSecond.toPrecision(2)) : formatCount(tokensPerSecond)} ${unit}/s`,
    ...(time ? [`busy ${Math.round((100 * time.trainingSeconds) / time.wallSeconds)} %`] : []),
    ...(privacy ? [spentInBrief(privacy)] : []),
  ];
};

const contributorParts = ({ trusted }: PeerStatus): readonly string[] =>
  trusted?.contributors ? [`${trusted.contributors} contributed to the last round`] : [];

/** Where it decides how long the run trains. */
const validationParts = ({ trusted, heldOut, unit }: PeerStatus): readonly string[] =>
  trusted?.earlyStopping && heldOut
    ? [lossInWords(heldOut.loss, unit).replace(/^loss /, ''), `best in round ${heldOut.best.round}`]
    : [];

/** On the validation split; an observer has only evaluation sets. */
function newestMetrics({ heldOut, sets = [], outcome }: PeerStatus): readonly string[] {
  const { recall, kept, recitation } = outcome ?? {};
  const { completed, passages } = recitation?.training ?? {};
  if (outcome)
    return [
      ...(recall ? [`recall ${formatShare(recall.share)}`] : []),
      ...(kept ? [`drift ${driftInWords(kept.share)}`] : []),
      ...(passages ? [`${completed} of ${passages} passages completed word for word`] : []),
    ];
  const [set] = heldOut ? [] : sets;
  const parts = metricParts(heldOut ?? set ?? {});
  return parts.length === 0 ? [] : [`${parts.join(', ')} on ${set?.set ?? 'the validation split'}`];
}

const trainerParts = ({ trains, phase, trainer }: PeerStatus): readonly string[] =>
  trainer && trains !== false && phase !== 'ended' ? [`by ${trainer.name}`] : [];

export const trafficParts = ({ traffic }: PeerStatus): readonly string[] => [
  `${formatBytes(traffic.sent)} sent`,
  `${formatBytes(traffic.received)} received`,
];

export const secureParts = ({ secure }: PeerStatus): readonly string[] =>
  secure
    ? [
        `${secure.sites}`,
        `${secure.training === false ? 'statistics' : 'gradients'} are masked`,
        ...(secure.sums > 0 ? [`exact sums: ${secure.complete ? 'complete' : `${secure.sums} so far`}`] : []),
      ]
    : [];

const row = (name: string, parts: readonly string[]): readonly StatusRow[] =>
  parts.length === 0 ? [] : [{ name, parts }];

/** Before the run's settings are here there is nothing to tell of it. */
export function statusRows(status: PeerStatus, certifiedMs?: number): readonly StatusRow[] {
  const traffic = { name: 'traffic', parts: [...trafficParts(status), ...reachParts(status)] };
  if (status.phase === 'starting' && status.members === 0)
    return [{ name: 'starting', parts: [connectedInWords(status)] }, traffic];
  const members = status.volunteer
    ? `${status.members}, this peer is a volunteer`
    : `${status.membersConnected} of ${status.members}, ${ownRole(status)}`;
  return [
    roundRow(status, certifiedMs),
    status.trusted
      ? { name: 'peers', parts: [...contributorParts(status), connectedInWords(status)] }
      : { name: 'members', parts: [members, connectedInWords(status)] },
    ...row('pool', poolParts(status)),
    ...row('merged', mergedParts(status)),
    ...row('training', [...trainingParts(status), ...trainerParts(status)]),
    ...row('head', status.probe ? probeParts(status.probe) : []),
    ...row('val loss', validationParts(status)),
    ...row('metrics', newestMetrics(status)),
    ...row('sites', secureParts(status)),
    traffic,
  ];
}

/** The same in one line of a log, which tells the rounds itself. */
export function statusLine(status: PeerStatus): string {
  const isKnown = status.phase !== 'starting' || status.members > 0;
  return [
    ...phaseParts(status),
    connectedInWords(status),
    ...poolParts(status),
    ...mergedParts(status).map((part) => `merged ${part}`),
    ...(isKnown ? trainingParts(status) : []),
    ...newestMetrics(status),
    trafficParts(status).join(', '),
    ...reachParts(status),
  ].join(' · ');
}
