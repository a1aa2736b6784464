/** Why a run cannot progress, and what helps. */
import type { Finding, Stall } from '@murmuration/run';
import { commandLine, formatMoment } from '@murmuration/system/command';
import { pendingInWords } from './amendment-in-words.ts';
import { exclusionInWords } from './rendezvous-in-words.ts';

export const waitingForPeers = (missing: number): string =>
  `waiting for ${missing} more ${missing === 1 ? 'peer' : 'peers'}`;

export const missingRoundInWords = (round: number): string =>
  `cannot catch up: no connected peer has round ${round}, and this peer keeps its whole ledger. Connect it to an --archive peer, or start it with --no-archive --retention bounded, which skips ahead and deletes its old rounds`;

const sinceInWords = (sinceMs: number | undefined): string =>
  sinceMs === undefined ? '' : ` since ${formatMoment(sinceMs)}`;

const privacyLines = (privacy: string | undefined): readonly string[] =>
  privacy === undefined ? [] : [`this run requires --privacy ${privacy}: peers without it cannot train`];

export type MissingMembers = Extract<Finding, { kind: 'members-missing' }>;

/** Among all findings: the members without whom no round is certified. */
export const missingIn = (findings: readonly Finding[]): MissingMembers | undefined =>
  findings.find((finding): finding is MissingMembers => finding.kind === 'members-missing' && finding.stops);

/** `store`: the folder of the peer that tells it; `isRunning`: whether that peer has to be stopped first. */
export function missingInWords(
  { peers, sinceMs, wayOn }: MissingMembers,
  store: string,
  isRunning = true,
): readonly string[] {
  const [one, them] = peers.length === 1 ? ['member', 'it'] : ['members', 'them'];
  const commands = wayOn?.commands.map((words) =>
    commandLine(words.includes('--store') ? words : [...words, '--store', store]),
  );
  const gone = peers.length === 1 ? 'it is' : 'they are';
  return [
    `${one} ${peers.join(', ')} missing${sinceInWords(sinceMs)}: no round can be certified without ${them}`,
    ...(wayOn?.kind === 'reopen'
      ? [`if ${gone} gone for good, ${isRunning ? 'stop this peer and ' : ''}continue without ${them}:`]
      : []),
    ...(wayOn?.kind === 'anew'
      ? [`if ${gone} gone for good, create a new run that starts from the shared model:`]
      : []),
    ...(commands ?? []).map((command) => `  ${command}`),
  ];
}

type NoTrainer = Extract<Stall, { kind: 'no-trainer' }>;

function noTrainerLines(stall: NoTrainer, command: (...words: string[]) => string): readonly string[] {
  const { cause, own, invite, sinceMs, budgets } = stall;
  if (budgets)
    return [
      `no round can be certified: recitation has begun or the privacy budget is spent at ${budgets.spent.join(', ')}`,
      budgets.awaited.length > 0
        ? `the run waits for ${budgets.awaited.join(', ')}: start, resume or update these peers, or use the model as it is:`
        : 'more training needs data of other people, or a weaker guarantee. To use the model as it is:',
      command('export'),
    ];
  const causes = {
    observer: 'no round can be certified: this peer is the only member, and it is an observer',
    resting: 'no round can be certified: training is paused on this peer, and no other member trains',
    'no-deltas': `no member has sent a delta${sinceInWords(sinceMs)}: the members are slow, observers, paused, out of privacy budget, or waiting for an attached job`,
  };
  const invitations = invite.map((peer) =>
    own === 'guest' ? `  murmur invite ${peer}` : command('invite', peer),
  );
  if (own === 'guest')
    return [
      causes[cause],
      "a guest's deltas count only beside a member's. If the founder has no data, ask it to run:",
      ...invitations,
      'then stop this peer, and join with the link that it prints:',
      command('join', 'LINK'),
    ];
  const invites = invite.length > 0 || cause === 'observer';
  return [
    causes[cause],
    ...(own === 'paused' ? ['resume training on this peer:', command('resume')] : []),
    ...(invites ? ['make a peer with data a member, and send it the link that this prints:'] : []),
    ...(invites && invite.length === 0 ? [command('invite', 'PEER-ID')] : invitations),
    ...(invites ? [] : ['`murmur status` on each peer shows whether it trains, and why not']),
  ];
}

/** Lines that begin with two spaces are commands. `isRunning`: whether the peer of `store` runs. */
export function stallInWords(stall: Stall, store: string, isRunning = true): readonly string[] {
  const command = (...words: string[]): string => `  ${commandLine([...words, '--store', store])}`;
  switch (stall.kind) {
    case 'members-missing':
      if (stall.unfollowed)
        return [
          `no round can be certified: the run waits for ${stall.peers.join(', ')}`,
          `connected, but not in the amended run: ${stall.unfollowed.join(', ')}`,
          '`murmur status` there shows why; its owner may have to run `murmur amend --accept`, or to update murmur',
          'or the founders continue without them:',
          command('amend', ...stall.peers.flatMap((peer) => ['--without', peer])),
        ];
      return [
        ...missingInWords(stall, store, isRunning),
        ...(stall.sinceAmendment
          ? [
              'the amended run has no round yet; the founders can remove members that are gone for good:',
              command('amend', ...stall.peers.flatMap((peer) => ['--without', peer])),
            ]
          : []),
        ...(stall.sinceMs === undefined && !stall.sinceAmendment
          ? [
              'a founder that has never connected joins with `murmur join LINK`, in the data directory that has its id',
            ]
          : []),
      ];
    case 'amendment':
      return stall.pending ? [pendingInWords(stall.pending)] : [];
    case 'alone':
      if (stall.isExcluded) return exclusionInWords;
      return [
        `no other peer has been connected${sinceInWords(stall.sinceMs)}: no round is certified here`,
        'check that this machine is online and that the other peers run, or join with a newer link',
      ];
    case 'sites-missing':
      return [
        `secure aggregation is waiting for ${stall.peers.length === 1 ? 'the site' : 'the sites'} ${stall.peers.join(', ')}`,
        'training and sums need all sites: each one joins with `murmur join LINK --data FILE --sites FILE` and any --plan, or continues with `murmur start` or `murmur resume`',
        'if the others have finished, one that this peer can reach must run `murmur start` again',
      ];
    case 'too-few-peers':
      return [
        `${waitingForPeers(stall.missing)}: training starts once ${stall.minPeers} with data ${stall.minPeers === 1 ? 'is' : 'are'} online`,
        'each one joins with `murmur join LINK --data PATH`; observers and paused peers do not count',
        ...privacyLines(stall.privacy),
      ];
    case 'no-trainer':
      return [...noTrainerLines(stall, command), ...privacyLines(stall.privacy)];
    case 'stalled':
      if (stall.missingRound) return [missingRoundInWords(stall.missingRound)];
      return [
        `no round has been certified${sinceInWords(stall.sinceMs)}, though enough members are online`,
        'a member may be in a long step, or lack bandwidth: run `murmur status` and `murmur doctor` on each',
      ];
  }
}
