/** What the sender of a link should know, and pass on with it. */

import { baseModelIn, type CurrentLink, settingsOf, statusOf } from '@murmuration/run';
import { printError } from '../print-error.ts';
import { endedWarning, invitationLines } from '../words/absence-in-words.ts';

/** None until the data directory has the run's settings. */
export async function invitationNotes(directory: string): Promise<readonly string[]> {
  const run = await settingsOf(directory).catch(() => undefined);
  return run ? invitationLines(run, await baseModelIn(directory)) : [];
}

/** On standard error. A script gets only the warning. */
export async function printInvitationNotes(directory: string): Promise<void> {
  if (process.stderr.isTTY) for (const line of await invitationNotes(directory)) printError(line);
  if ((await statusOf(directory)).status?.status.phase === 'ended')
    printError(endedWarning(await settingsOf(directory)));
}

/** Who cannot use a link, and what helps; `undefined` if everybody can. */
export function reachInWords({ reach, isUnconfirmed }: CurrentLink): string | undefined {
  if (isUnconfirmed)
    return "No peer has connected to this link's public address since this peer started. If others cannot, check that address and the firewall, or restart with --rendezvous.";
  if (reach === 'public') return undefined;
  const place = reach === 'local' ? 'on the local network' : 'on this machine';
  return `This link works ${place} only: no peer of the run has a known public address (see murmur start --announce).${reach === 'local' ? ' For peers elsewhere, restart with --rendezvous.' : ''}`;
}
