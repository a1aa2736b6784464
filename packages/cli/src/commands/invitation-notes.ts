/** What the sender of a link should pass on with it. */
import { baseModelIn, settingsOf, statusOf } from '@murmuration/run';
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
