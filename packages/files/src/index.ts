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
export { type FileSystem, fileSystem } from './file-system.ts';
export { flushFile, flushFolder, flushFolderSync } from './flush.ts';
export { whenFree, whenFreeSync } from './held-files.ts';
export { invalidStateFile } from './invalid-state-file.ts';
export { isRunning } from './is-running.ts';
export { makeFolder } from './make-folder.ts';
export { type NamedFile, openNamed } from './named-file.ts';
export { nameVector, readNamed, readVector, sha256 } from './named-vectors.ts';
export { readInto } from './read-into.ts';
export { removeFile, removeTree } from './remove.ts';
export { removeFilesBut, saveFile } from './save-file.ts';
export { type WholeFileInit, writeWholeFile } from './whole-file.ts';
export { WriteBudget, type WriteBudgetInit, writeShares } from './write-budget.ts';
