import type { BackupFacts, Restored } from '@murmuration/run';
import { commandLine } from './command-line.ts';

/** Which peer a backup is of, and how much of it. */
export function peerInWords({ kind, peer, run, round }: Omit<BackupFacts, 'link'>): string {
  const place = run === null ? '' : ` of the run ${JSON.stringify(run)}`;
  if (kind === 'key') return `the key of ${peer}${place}`;
  return `${peer}${place}${round === null ? '' : `, after round ${round}`}`;
}

const onlyMemberNote = `- It is the run's only member. Start it while others who follow the run are connected: it takes the rounds after
  the backup from them. Alone it goes on from the backup, and who has later rounds must join again with a new folder.`;

/** What somebody must know who has made a folder of a backup. */
export function restoredInWords(directory: string, facts: Restored): string {
  const { kind, link, madeMs, isOnlyMember } = facts;
  const start =
    kind === 'key'
      ? commandLine(['join', link ?? 'LINK', '--store', directory, '--data'])
      : commandLine(['start', '--store', directory]);
  return `restored ${directory}: ${peerInWords(facts)}, as of ${new Date(madeMs).toISOString()}

This folder is a copy of the peer. One key belongs in one place:
- Stop the original first, if it still runs, and never start it again beside this one.
- This peer may have forgotten votes, so it votes by a new key, once the others know that.
- If the original trained with --privacy, give that option again. On another machine add --privacy-spent EPSILON once.
${isOnlyMember ? onlyMemberNote : '- What the original did after the backup stays in the run, as far as others have it.'}

Next: ${start}${kind === 'key' ? ' PATH' : '     (with --data PATH if your texts lie elsewhere now)'}`;
}
