import type { RunConfig } from '@murmuration/base';
import type { PeerEvent } from '@murmuration/peer';
import { counted, formatShare } from './format.ts';
import { shortName } from './peer-names.ts';

type Volunteer = Extract<PeerEvent, { kind: 'volunteer' }>;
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

export function volunteerParts(volunteer: Volunteer): readonly string[] {
  switch (volunteer.state) {
    case 'seeking': {
      const { left } = volunteer;
      return ['looking for a host', ...(left ? [`${shortName(left.host)} ${reasons[left.reason]}`] : [])];
    }
    case 'no-host':
      return ['no host has a place', 'not training until one has'];
    case 'resting':
      return ['in no pool while training is paused'];
    case 'queued':
      return [
        `number ${volunteer.position} in the queue of ${shortName(volunteer.host)}`,
        `your turn in about ${counted(volunteer.rounds, 'round')}`,
      ];
    case 'placed':
      return [`in the pool of ${shortName(volunteer.host)}`, volunteer.isInvited ? 'invited' : 'anonymous'];
  }
}
