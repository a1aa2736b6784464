import { watchHeldFiles } from '@murmuration/system';
import { printError } from './print-error.ts';

/** Ten minutes: longer than a backup program needs for a large file. */
const waitMaxMs = 600_000;

/** Makes a command wait for files that other programs hold. A running peer has its own watcher. */
export function waitForFiles(): () => void {
  let held: { readonly path: string; readonly sinceMs: number } | undefined;
  return watchHeldFiles({
    onHeld(path) {
      if (held?.path !== path) {
        held = { path, sinceMs: performance.now() };
        printError(`murmur: waiting for ${path}, which another program has locked`, [path]);
      }
      return performance.now() - held.sinceMs < waitMaxMs;
    },
  });
}
