/** For our other packages only: any release may change these. */

export { heldFileOf, isHeld, isLocked, throwIfHeld } from './held-error.ts';
export { openWhenFree, reserveFiles, watcherOf, watchHeldFiles, withFreeFile } from './held-files.ts';
export { expandHome, expandHomeUnlessPresent } from './home-paths.ts';
export { type LocalModel, localModelAt, recordLocalModel } from './local-model.ts';
export { saveVector } from './named-vectors.ts';
export { pathKeys } from './path-keys.ts';
export { hasLauncher, portableFolder } from './portable-folder.ts';
export { readErrorOf } from './read-error.ts';
export { realPathOf } from './real-path.ts';
export { removeMatching } from './remove.ts';
export { syncServiceOf } from './sync-service.ts';
