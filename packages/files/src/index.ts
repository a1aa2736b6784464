/**
 * Files that are there whole or not at all. What Linux, macOS and Windows do differently with files is known here.
 *
 * @example
 * writeWholeFile('note', 'some text\n', { temporary: 'note.tmp' });
 * flushFolderSync('.'); // now the name is durable, too
 * removeFile('note');
 */
export { type ChangingText, changingText } from './changing-text.ts';
export { diskError } from './disk-error.ts';
export { fileNamesIn } from './file-names.ts';
export { fileSystem } from './file-system.ts';
export { flushFile, flushFolder, flushFolderSync } from './flush.ts';
export { heldFileOf, isHeld, isLocked, throwIfHeld } from './held-error.ts';
export {
  openWhenFree,
  reserveFiles,
  watcherOf,
  watchHeldFiles,
  whenFree,
  whenFreeSync,
  withFreeFile,
} from './held-files.ts';
export { expandHome, expandHomeUnlessPresent } from './home-paths.ts';
export { invalidStateFile } from './invalid-state-file.ts';
export { isRunning } from './is-running.ts';
export { type LocalModel, localModelAt, recordLocalModel } from './local-model.ts';
export { makeFolder } from './make-folder.ts';
export { type NamedFile, openNamed } from './named-file.ts';
export { nameVector, readNamed, readVector, saveVector, sha256 } from './named-vectors.ts';
export { pathKeys } from './path-keys.ts';
export { hasLauncher, portableFolder } from './portable-folder.ts';
export { readErrorOf } from './read-error.ts';
export { readInto } from './read-into.ts';
export { realPathOf } from './real-path.ts';
export { removeFile, removeMatching, removeTree } from './remove.ts';
export { removeFilesBut, saveFile } from './save-file.ts';
export { syncServiceOf } from './sync-service.ts';
export { writeWholeFile } from './whole-file.ts';
export { WriteBudget, writeShares } from './write-budget.ts';
