import type { BackupFacts, Restored } from '@murmuration/run';
import { commandLine } from '@murmuration/system/command';
import { printable } from './text-width.ts';

/** Which peer a backup is of, and how much of it. */
export function peerInWords({ kind, peer, run, round }: Omit<BackupFacts, 'link'>): string {
  const place = run === null ? '' : ` of the run ${JSON.stringify(run)}`;
  if (kind === 'key') return `the key of ${peer}${place}`;
  return `${peer}${place}${round === null ? '' : `, after round ${round}`}`;
}

const onlyMemberNote = `- This peer is the run's only member. It waits for another peer, and downloads the rounds after the backup.
  If nobody else has joined, pass --fork to continue alone. Peers with later rounds must then join again with a new
  data directory.`;

/** What somebody must know who has made a folder of a backup. */
export function restoredInWords(directory: string, facts: Restored): string {
  const { kind, link, madeMs, isOnlyMember } = facts;
  const start =
    kind === 'key'
      ? commandLine(['join', link ?? 'LINK', '--store', directory, '--data'])
      : commandLine(['start', '--store', directory]);
  return `restored ${directory}: ${peerInWords(facts)}, as of ${new Date(madeMs).toISOString()}

This data directory is a copy of the peer. Never run one key in two places:
- Stop the original first if it is still running, and never run it alongside this copy.
- The backup may lack recent votes, so this peer votes with a new key once the other peers have received it.
- If the original ${kind === 'key' ? 'trained with --privacy' : 'chose --privacy after the backup'}, pass that option again.
- With differential privacy on another machine, add --privacy-spent EPSILON once.
- ${facts.memorize === false ? '--no-memorize still applies.' : 'If the original chose --no-memorize after the backup, pass that option again.'}
- ${facts.exclude ? `Still excluded: ${printable(facts.exclude.join(', '))}. ` : ''}${facts.columns?.sentMail === false ? '--no-sent-mail still applies. ' : ''}${facts.columns?.contactDetails ? '--contact-details still applies. ' : ''}Repeat any --exclude, --field, --speaker, --languages, --sent-mail or --set that was added after the backup.
${isOnlyMember ? onlyMemberNote : '- Work that the original did after the backup stays in the run if other peers have it.'}

Next: ${start}${kind === 'key' ? ' PATH' : '     (add --data PATH if your data has moved)'}${isOnlyMember ? `\nOr, if you train alone: ${start} --fork` : ''}`;
}
