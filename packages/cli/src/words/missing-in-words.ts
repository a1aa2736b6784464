/** Of members whom the run waits for: since when, and what to do if they never come back. */
import type { Finding } from '@murmuration/run';
import { commandLine } from './command-line.ts';
import { formatMoment } from './format.ts';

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
  const since = sinceMs === undefined ? '' : ` since ${formatMoment(sinceMs)}`;
  const commands = wayOn?.commands.map((words) =>
    commandLine(words.includes('--store') ? words : [...words, '--store', store]),
  );
  const gone = peers.length === 1 ? 'it is' : 'they are';
  return [
    `${one} ${peers.join(', ')} missing${since}: no round can be certified without ${them}`,
    ...(wayOn?.kind === 'reopen'
      ? [`if ${gone} gone for good, ${isRunning ? 'stop this peer and ' : ''}continue without ${them}:`]
      : []),
    ...(wayOn?.kind === 'anew'
      ? [`if ${gone} gone for good, create a new run that starts from the shared model:`]
      : []),
    ...(commands ?? []).map((command) => `  ${command}`),
  ];
}
