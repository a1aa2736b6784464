/**
 * A virus scanner, a backup or a sync client may hold any file. What fails for that reason is tried again for about a
 * second, and then for as long as the watcher of the file's folder wishes. Other errors never wait beyond that second.
 */
import { closeSync, openSync } from 'node:fs';
import { resolve, sep } from 'node:path';
import { briefWaitsMs, heldRetryMs } from './defaults.ts';
import { fileSystem } from './file-system.ts';
import { heldFileOf, mayBeHeld, throwIfHeld } from './held-error.ts';

export interface HeldWatcher {
  /** That of a running peer. Without one it watches all files, while the process runs no peer. */
  readonly folder?: string;
  /** Called after each failed attempt. Returns whether to keep waiting. */
  onHeld(path: string): boolean;
}

const watchers = new Set<HeldWatcher>();

/** Returns a function that ends it. */
export function watchHeldFiles(watcher: HeldWatcher): () => void {
  watchers.add(watcher);
  return () => void watchers.delete(watcher);
}

export function watcherOf(path: string): HeldWatcher | undefined {
  const ofPeers = [...watchers].filter(({ folder }) => folder !== undefined);
  if (ofPeers.length === 0) return [...watchers].at(-1);
  return ofPeers.find(({ folder = '' }) => (resolve(path) + sep).startsWith(resolve(folder) + sep));
}

/** Returns a function that gives the wait after an error, or throws that error. */
function createWaits(platform: NodeJS.Platform, blocks: boolean): (error: unknown) => number {
  const brief = briefWaitsMs.values();
  let wasHeld = false;
  return (error) => {
    const path = heldFileOf(error);
    if (path === undefined && !mayBeHeld(error, platform)) throw error;
    const waitMs = brief.next().value;
    if (waitMs !== undefined) return waitMs;
    const watcher = path === undefined ? undefined : watcherOf(path);
    // A peer's event loop must stay free to vote.
    const waits = path !== undefined && watcher?.onHeld(path) && !(blocks && watcher.folder !== undefined);
    const wasJustReleased = wasHeld && path === undefined;
    if (!waits && !wasJustReleased) throw error;
    wasHeld = path !== undefined;
    return heldRetryMs;
  };
}

/** Calls `work` until none of its files is held; the event loop continues meanwhile. */
export async function whenFree<T>(
  work: () => T,
  platform: NodeJS.Platform = fileSystem.platform,
): Promise<T> {
  for (const waitAfter = createWaits(platform, false); ;)
    try {
      return await work();
    } catch (error) {
      const waitMs = waitAfter(error);
      await new Promise((wake) => setTimeout(wake, waitMs));
    }
}

/** The same for callers that cannot wait: the thread sleeps. */
export function whenFreeSync<T>(work: () => T, platform: NodeJS.Platform = fileSystem.platform): T {
  for (const waitAfter = createWaits(platform, true); ;)
    try {
      return work();
    } catch (error) {
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, waitAfter(error));
    }
}

export const openWhenFree = (path: string, flags: string | number, mode?: number): number =>
  whenFreeSync(() => openSync(path, flags, mode));

/** Opens a file for `use`, which is repeated if one of its reads or writes finds the file held. */
export const withFreeFile = <T>(path: string, flags: string, use: (file: number) => T): T =>
  whenFreeSync(() => {
    const file = openSync(path, flags, 0o600);
    try {
      return use(file);
    } catch (error) {
      throwIfHeld(error, path);
      throw error;
    } finally {
      closeSync(file);
    }
  });

/** Keeps files open, so that no other program can lock them, until the result is called. Throws only if one is held already. */
export function reserveFiles(paths: readonly string[]): () => void {
  const files: number[] = [];
  const release = (): void => files.splice(0).forEach(closeSync);
  for (const path of paths)
    try {
      files.push(openSync(path, 'r+'));
    } catch (error) {
      if (heldFileOf(error)) release();
      throwIfHeld(error, path);
    }
  return release;
}
