import { readdirSync, rmdirSync } from 'node:fs';
import { join } from 'node:path';
import { removeTree } from '@murmuration/files';
import { openStore, processUsing } from '@murmuration/store';
import { RunError } from '../errors.ts';

const isOurs =
  /^(key|vote-key|secret|exclusions|releases|ending|limits|page|mark|lock|ledger\.sqlite)(-.*)?$|^(blobs|snapshots|downloads|engine|alone|parts|(best|evaluated)-\d+)$/;

/**
 * Deletes what a peer's store and engine put into its folder, the key included; a folder that holds something else as
 * well stays. Throws `RunError` `not-stopped` while the peer runs, and `StoreError` `missing` for another folder.
 */
export function removeFolder(directory: string): void {
  openStore({ directory, readOnly: true }).close();
  const pid = processUsing(directory);
  if (pid !== undefined)
    throw new RunError(
      `Cannot delete ${directory}: its peer is running as process ${pid}. Stop the peer first.`,
      { code: 'not-stopped', pid },
    );
  for (const name of readdirSync(directory)) if (isOurs.test(name)) removeTree(join(directory, name));
  if (readdirSync(directory).length === 0) rmdirSync(directory);
}
