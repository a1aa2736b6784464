import type { RunConfig } from '@murmuration/base';
import type { PeerStatus } from '@murmuration/peer';
import { counted, formatCount, formatDuration, formatShare } from '@murmuration/system/command';
import { shortName } from './peer-names.ts';

type Volunteer = NonNullable<PeerStatus['volunteer']>;
type Left = NonNullable<Extract<Volunteer, { state: 'seeking' }>['left']>;

export const anonymousInWords = ({ anonymousShare }: NonNullable<RunConfig['pools']>): string =>
  `uninvited volunteers together have at most ${formatShare(anonymousShare)} of a pool's weight`;

const reasons: Readonly<Record<Left['reason'], string>> = {
  unreachable: 'is unreachable',
  ignored: 'has not merged your deltas',
  'other-run': 'follows another amendment of the run',
  'no-pool': 'hosts no pool',
  'queue-full': 'has a full queue',
  evicted: 'has evicted this peer',
  'no-place': 'has no place for this peer',
  'too-frequent': 'refused a request as too frequent',
  stale: 'refused a delta as too late',
  'too-large': 'refused a delta as too large',
  'not-served': 'could not download your delta',
  malformed: 'refused a message as malformed',
};

export const evictionCauses = {
  harmful: "its deltas kept raising the host's validation loss",
  malformed: 'it sent an invalid delta',
} as const;

export function volunteerParts(volunteer: Volunteer, roundMs?: number): readonly string[] {
  if ('isForked' in volunteer && volunteer.isForked)
    return [
      `not training: the rounds of ${'host' in volunteer ? shortName(volunteer.host) : 'the others'} do not continue this peer's ledger`,
      'if the host was restored from a backup, join again with a new --store',
    ];
  switch (volunteer.state) {
    case 'seeking': {
      const { left } = volunteer;
      return ['looking for a host', ...(left ? [`${shortName(left.host)} ${reasons[left.reason]}`] : [])];
    }
    case 'no-host': {
      if (!volunteer.evicted) return ['no reachable host takes volunteers', 'not training'];
      const { host, reason, until } = volunteer.evicted;
      const evicted = `not training: ${shortName(host)} ${reasons.evicted}`;
      return reason
        ? [`${evicted} until round ${until}`, evictionCauses[reason], 'the host can readmit it']
        : [evicted];
    }
    case 'resting':
      return ['needs no place while not training'];
    case 'queued':
      return [
        `number ${volunteer.position} in the queue of ${shortName(volunteer.host)}`,
        `your turn in about ${roundMs ? formatDuration(volunteer.rounds * roundMs) : counted(volunteer.rounds, 'round')}`,
      ];
    case 'placed':
      return [
        `in the pool of ${shortName(volunteer.host)}`,
        volunteer.isInvited ? 'invited' : 'without an invitation: capped weight',
      ];
  }
}

/** Such a peer neither trains nor follows the rounds. */
export const isQueued = ({ volunteer }: PeerStatus): boolean => volunteer?.state === 'queued';

export function fewerPlacesInWords({ pool, phase, rests, role }: PeerStatus): string | undefined {
  return pool && phase === 'running' && role === 'member' && !rests && pool.places < pool.offered
    ? `bandwidth limits or memory allow only ${pool.places} of ${pool.offered} places`
    : undefined;
}

export function poolParts(status: PeerStatus): readonly string[] {
  const { pool, volunteer, pools, phase } = status;
  if (phase === 'ended') return [];
  if (volunteer) return volunteerParts(volunteer, pools?.roundMs);
  if (!pool) return [];
  const fewer = fewerPlacesInWords(status);
  if (pool.places === 0) return [fewer ?? 'no places until this peer trains as a member'];
  return [
    `${pool.volunteers} of ${counted(pool.places, 'place')} taken`,
    `${pool.queued} queued`,
    ...(fewer ? [fewer] : []),
  ];
}

export function mergedParts({ pool, volunteer, unit }: PeerStatus): readonly string[] {
  const { mergedDeltas = 0, mergedTokens = 0 } = volunteer ?? pool ?? {};
  if (mergedDeltas === 0) return [];
  return [
    `${formatCount(mergedTokens)} ${unit} of ${volunteer ? 'yours' : 'volunteers'}, in ${counted(mergedDeltas, 'delta')}`,
  ];
}
