import { existsSync, lstatSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { openStore, processUsing } from '@murmuration/store';
import { removeMatching, removeTree } from '@murmuration/system';
import { RunError } from '../errors.ts';

const storeFile =
  /^(key|vote-key|secret|exclusions|releases|ending|amendment|limits|exported|page-(key|address|port)|mark|heartbeat|stop-request|(lock|lock-commands|ledger\.sqlite)(-(wal|shm|journal))?|(best|evaluated)-\d+)((\.\d+\.\d+)?\.tmp)?$/;
const serviceFile = /^(lock(-journal)?|stop-request|peer\.log(\.1)?)$/;
const personalFile = /^(lock(-journal)?|(model|alone)(\.json)?(\.partial)?)$/;
const blobFile = /^(b[a-z2-7]{58}(\..*)?|(source|round)-\d+(\.tmp)?)$/;

/** By names, since the user may have chosen a folder that has `downloads`, or have put `key-backup.tar` there. */
export function removeStore(directory: string): void {
  const at = (name: string): string => join(directory, name);
  // A symbolic link is the user's, and others may share its target.
  const isFolder = (name: string): boolean =>
    lstatSync(at(name), { throwIfNoEntry: false })?.isDirectory() ?? false;
  if (isFolder('parts') && existsSync(at('parts/ledger.sqlite'))) removeStore(at('parts'));
  else if (isFolder('parts') && readdirSync(at('parts')).length === 0) removeTree(at('parts'));
  for (const name of ['engine', 'alone']) removeTree(at(name));
  if (isFolder('personal')) {
    if (existsSync(at('personal/lock'))) removeTree(at('personal/engine'));
    removeMatching(at('personal'), (name) => personalFile.test(name));
  }
  const shards = isFolder('blobs') ? readdirSync(at('blobs')).map((name) => join('blobs', name)) : [];
  for (const folder of [...shards, 'blobs', 'snapshots', 'downloads', 'amended'].filter(isFolder))
    removeMatching(at(folder), (name) => blobFile.test(name));
  if (isFolder('service')) removeMatching(at('service'), (name) => serviceFile.test(name));
  removeMatching(directory, (name) => storeFile.test(name));
}

/**
 * Takes back a data directory that a failed call has made. It stays if it has a round or
 * somebody else's run, or if another process uses it.
 */
export function discardUnused(directory: string, hasMadeRun: boolean): void {
  if (processUsing(directory) !== undefined) return;
  if (existsSync(join(directory, 'ledger.sqlite'))) {
    using store = openStore({ directory, readOnly: true });
    if (store.lastHeight() || (store.runId !== undefined && !hasMadeRun)) return;
  }
  removeStore(directory);
}

/**
 * Deletes a peer's files, including its key, and the data directory unless it contains other files. Throws `RunError`
 * `not-stopped` while the peer runs, and `StoreError` `missing` if the path is not a data directory.
 */
export function removeFolder(directory: string): void {
  openStore({ directory, readOnly: true }).close();
  const pid = processUsing(directory);
  if (pid !== undefined)
    throw new RunError(
      `Cannot delete ${directory}: its peer is running as process ${pid}. Stop the peer first.`,
      { code: 'not-stopped', pid },
    );
  removeStore(directory);
}
