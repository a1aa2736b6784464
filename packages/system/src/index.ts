/** Files that are there whole or not at all, and probes of the machine or container: cores, memory and battery. */
export { type ChangingText, changingText } from './files/changing-text.ts';
export { diskError } from './files/disk-error.ts';
export { fileNamesIn, namesIn } from './files/file-names.ts';
export { fileSystem } from './files/file-system.ts';
export { flushFile, flushFolder, flushFolderSync } from './files/flush.ts';
export { heldFileOf, isHeld, isLocked, throwIfHeld } from './files/held-error.ts';
export {
  openWhenFree,
  reserveFiles,
  watcherOf,
  watchHeldFiles,
  whenFree,
  whenFreeSync,
  withFreeFile,
} from './files/held-files.ts';
export { expandHome, expandHomeUnlessPresent } from './files/home-paths.ts';
export { invalidStateFile } from './files/invalid-state-file.ts';
export { isRunning } from './files/is-running.ts';
export { readInto, writeAll } from './files/large-buffers.ts';
export { type LocalModel, localModelAt, recordLocalModel } from './files/local-model.ts';
export { makeFolder } from './files/make-folder.ts';
export { type NamedFile, openNamed, sha256 } from './files/named-file.ts';
export { nameVector, readNamed, readVector, saveVector } from './files/named-vectors.ts';
export { pathKeys } from './files/path-keys.ts';
export { portableFolder } from './files/portable-folder.ts';
export { readErrorOf } from './files/read-error.ts';
export { realPathOf } from './files/real-path.ts';
export { removeFile, removeMatching, removeTree } from './files/remove.ts';
export { removeFilesBut, saveFile } from './files/save-file.ts';
export { syncServiceOf } from './files/sync-service.ts';
export { writeWholeFile } from './files/whole-file.ts';
export { WriteBudget, writeShares } from './files/write-budget.ts';
export { type GraphicsCard, graphicsCards } from './machine/graphics-cards.ts';
export { machineCores } from './machine/machine-cores.ts';
export { machineMemory, memoryShareMax } from './machine/machine-memory.ts';
export { othersMs } from './machine/processor-use.ts';
export { answerOf, type System } from './machine/systems/system.ts';
export { isOnBattery, thisSystem } from './machine/systems/this-system.ts';
export { watchMemory } from './machine/watch-memory.ts';
export { startWatchdog, type Watchdog } from './machine/watchdog.ts';
