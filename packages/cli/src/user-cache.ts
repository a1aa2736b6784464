import { homedir } from 'node:os';
import { join } from 'node:path';

/** Where programs of this system keep what they can fetch again. */
export function userCache(
  { env, platform } = process as Pick<NodeJS.Process, 'env' | 'platform'>,
  home = homedir(),
): string {
  if (platform === 'win32') return join(env.LOCALAPPDATA ?? join(home, 'AppData', 'Local'), 'murmuration');
  if (platform === 'darwin') return join(home, 'Library', 'Caches', 'murmuration');
  return join(env.XDG_CACHE_HOME || join(home, '.cache'), 'murmuration');
}
