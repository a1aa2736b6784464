import type { PeerEvent, PeerStatus } from '@murmuration/peer';
import type { AuditedOpening } from '@murmuration/protocol';
import type { AmendmentPlan } from '@murmuration/run';
import { shortName } from './peer-names.ts';

type Change = AmendmentPlan['changes'][number];

function valueInWords(value: unknown): string {
  return value === null ? 'none' : JSON.stringify(value);
}

function changeInWords({ setting, before, after }: Change): readonly string[] {
  if (setting === 'trusted.alwaysOn') return ['lets peers with --always-on hold the votes'];
  if (setting === 'aggregation.weights' && after !== null)
    return [`weights peers by their ${after}, so each publishes the approximate size of its data`];
  if (setting !== 'founders' && setting !== 'spares')
    return [`${setting}: ${valueInWords(before)} → ${valueInWords(after)}`];
  const [old, next] = [new Set(before as string[] | null), new Set(after as string[] | null)];
  return [
    ...[...next.difference(old)].map((peer) => `${setting}: adds ${peer}`),
    ...[...old.difference(next)].map((peer) => `${setting}: removes ${peer}`),
  ];
}

/** One phrase for each thing that changes. */
export const changesInWords = ({
  back,
  changes,
  excluded = [],
  newSecret,
}: Partial<AmendmentPlan> & Pick<AmendmentPlan, 'back' | 'changes'>): readonly string[] => [
  ...(back === null ? [] : [`rolls the model back to round ${back}`]),
  ...changes.flatMap(changeInWords),
  ...excluded.map((peer) => `excludes ${peer}`),
  ...(newSecret ? ['replaces the secret'] : []),
];

export const amendedInWords = (event: Extract<PeerEvent, { kind: 'amended' }>): string =>
  [`round ${event.round}: the founders amended the run`, ...changesInWords(event)].join('; ');

export function pendingInWords({ needs, successors, problem }: NonNullable<PeerStatus['amendment']>): string {
  switch (needs) {
    case 'signatures':
      if (successors.length === 0) return 'the amendment needs the signatures of more founders within a week';
      return 'the amendment takes effect once the peers of the other signing founders are online; until then this peer does not vote';
    case 'consent':
      return `training has stopped: the founders' amendment needs your consent. ${problem ? `${problem} ` : ''}Review it with \`murmur amend --accept\``;
    case 'link':
      return 'training has stopped: the founders replaced the secret. Ask them for the new link, stop this peer, and run `murmur join` with that link and the same --store';
    case 'choice':
      return `training has stopped: the founders signed two amendments, ${successors.join(' and ')}. Ask them for the link of the valid one, stop this peer, and run \`murmur join\` with that link and the same --store`;
    case 'policy':
      return `training has stopped until the policy also allows the amended run. ${problem}`;
  }
}

export const planInWords = (plan: AmendmentPlan): string =>
  changesInWords(plan).join('; ') || 'changes no setting';

/** When the other peers get what a founder has signed. */
export const sendingInWords = (isRunning: boolean): string =>
  isRunning
    ? 'the running peer sends the change to the other peers'
    : 'the change is sent to the other peers when you run `murmur start`';

/** What became of a stalled epoch, in a line for people. */
export function openingInWords({ height, authority, listed, signers }: AuditedOpening): string {
  const names = (peers: readonly string[]): string => peers.map(shortName).join(' ');
  return authority === 'founders'
    ? `after round ${height} by the founders ${names(signers)} for ${names(listed)}: a reset of trust`
    : `after round ${height} by the remaining members ${names(signers)}; their rounds were adopted later`;
}
