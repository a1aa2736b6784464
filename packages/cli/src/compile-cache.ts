/** V8's compile cache. Node runs what it finds there, so it is kept only where no other user can write. */

import { existsSync, mkdirSync, readdirSync, realpathSync, rmSync, statSync } from 'node:fs';
import nodeModule from 'node:module';
import { homedir } from 'node:os';
import { dirname, isAbsolute, join, sep } from 'node:path';
import { entryFile, isBundled } from '@murmuration/system/command';
import { userCache } from './user-cache.ts';

/** Installations whose code is kept, about 10 MB each. */
const installationsMax = 3;
const [writableByOthers, sticky] = [0o022, 0o1000];

/** A POSIX user id. Windows has none, and by default closes a user's profile folder to other users. */
type User = number | { readonly profile: string };

/** Whether only this user and root can replace what this user has in a folder. */
function isGuarded(folder: string, user: number): boolean {
  const { uid, mode } = statSync(folder);
  if ((uid !== user && uid !== 0) || (mode & writableByOthers && !(mode & sticky))) return false;
  return dirname(folder) === folder || isGuarded(dirname(folder), user);
}

/** The real path of a folder, created if need be, unless others could change its contents. */
function ownFolder(path: string, user: User): string | undefined {
  if (!existsSync(path)) {
    if (!ownFolder(dirname(path), user)) return undefined;
    mkdirSync(path, { mode: 0o700 });
  }
  const real = realpathSync(path);
  if (typeof user !== 'number')
    return (real + sep).startsWith(realpathSync(user.profile) + sep) ? real : undefined;
  const { uid, mode } = statSync(real);
  return uid === user && !(mode & writableByOthers) && isGuarded(real, user) ? real : undefined;
}

/** An installation's folder in `cache`, if that is safe. Removes the oldest others; names begin with a time. */
export function compileCacheFolder(cache: string, installation: string, user: User): string | undefined {
  // A home without a cache, such as a container's volume, gets none.
  const parent =
    isAbsolute(cache) && existsSync(dirname(cache)) ? ownFolder(join(cache, 'compiled'), user) : undefined;
  if (!parent) return undefined;
  const others = readdirSync(parent).filter((name) => name !== installation && /^\d+-v\d/.test(name));
  for (const name of others.sort().slice(0, 1 - installationsMax))
    rmSync(join(parent, name), { recursive: true, force: true });
  return ownFolder(join(parent, installation), user);
}

/** For the installed command. Node's own variables take precedence. */
export function useCompileCache(): void {
  const { NODE_COMPILE_CACHE: chosen, NODE_DISABLE_COMPILE_CACHE: disabled } = process.env;
  if (!isBundled || chosen || disabled) return;
  try {
    const folder = compileCacheFolder(
      userCache(),
      `${Math.floor(statSync(entryFile).ctimeMs)}-${process.version}`,
      process.geteuid?.() ?? { profile: homedir() },
    );
    if (folder) nodeModule.enableCompileCache(folder);
  } catch {
    // Without a writable home, the code is compiled at each start.
  }
}
