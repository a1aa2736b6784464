/** What a backup may be written over: nothing that somebody could miss. */
import { statSync } from 'node:fs';
import { open } from 'node:fs/promises';
import { dirname } from 'node:path';
import { RunError } from '../../errors.ts';
import type { BackupFacts } from './backup-format.ts';
import { BackupReader } from './backup-reader.ts';
import { missingFolders } from './missing-folders.ts';

interface NextBackup extends BackupFacts {
  /** Its run, and those which that amends. */
  readonly runs: readonly string[];
}

/** `undefined` for what is no backup, or one that this release cannot read. */
async function factsOfFile(path: string): Promise<BackupFacts | undefined> {
  await using file = await open(path, 'r');
  try {
    return await new BackupReader(path, file, undefined).facts();
  } catch (error) {
    if (error instanceof RunError) return undefined;
    throw error;
  }
}

/** What would be lost if a backup took the place of another file; `undefined`: nothing. */
function lossOf(before: BackupFacts | undefined, next: NextBackup): string | undefined {
  if (!before) return 'it is not a murmur backup';
  if (before.peer !== next.peer) return `it is a backup of another peer, ${before.peer}`;
  if (before.runId !== null && !next.runs.includes(before.runId))
    return `it is a backup of another run, ${before.run ?? before.runId}`;
  if (before.kind === 'key') return undefined;
  if (next.kind === 'key') return 'it is a full backup, and the new one contains only the key';
  return (before.round ?? 0) > (next.round ?? 0)
    ? `it is a backup of round ${before.round}, and this data directory is only at round ${next.round ?? 0}`
    : undefined;
}

/** Throws `RunError` `no-folder` for a missing folder, `store-exists` for what the backup may not replace. */
export async function checkTarget(file: string, next: NextBackup, replaces: boolean): Promise<void> {
  const folder = missingFolders(dirname(file)).at(-1);
  if (folder !== undefined)
    throw new RunError(
      `Cannot write ${file}: the folder ${folder} does not exist. Create it, or mount its disk.`,
      { code: 'no-folder', path: folder },
    );
  const found = statSync(file, { throwIfNoEntry: false });
  if (!found) return;
  const facts = { code: 'store-exists', path: file } as const;
  if (!found.isFile())
    throw new RunError(`Cannot write ${file}: it exists and is not a regular file.`, facts);
  if (!replaces) throw new RunError(`Cannot write ${file}: the file already exists.`, facts);
  const loss = lossOf(await factsOfFile(file), next);
  if (loss !== undefined)
    throw new RunError(
      `Cannot replace ${file}: ${loss}. The file is unchanged. Choose another name, or move the file.`,
      facts,
    );
}
