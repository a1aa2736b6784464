import { homedir } from 'node:os';
import { join, resolve } from 'node:path';
import { expandHomeUnlessPresent } from '@murmuration/system';

/**
 * Where all peers of this user and machine keep what was given away of their data: not in a peer's folder, since a second
 * peer on the same data draws on the same budget. `MURMUR_PRIVACY_LEDGER` names another folder.
 */
export function privacyLedger(
  { env, platform } = process as Pick<NodeJS.Process, 'env' | 'platform'>,
  home: string = homedir(),
): string {
  if (env.MURMUR_PRIVACY_LEDGER)
    return resolve(expandHomeUnlessPresent(env.MURMUR_PRIVACY_LEDGER, home, platform));
  return join(stateFolder(env, platform, home), 'murmuration', 'privacy');
}

/** Where programs of this system keep what must last. */
export function stateFolder(env: NodeJS.ProcessEnv, platform: NodeJS.Platform, home: string): string {
  if (platform === 'win32') return env.LOCALAPPDATA || join(home, 'AppData', 'Local');
  if (platform === 'darwin') return join(home, 'Library', 'Application Support');
  return env.XDG_STATE_HOME || join(home, '.local', 'state');
}
