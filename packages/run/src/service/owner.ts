/** The account that a service runs as, as its manager names it. */
import { spawnSync } from 'node:child_process';
import { statSync } from 'node:fs';
import { userInfo } from 'node:os';

/** Security identifiers of local, domain and Entra ID accounts; not of SYSTEM or the Administrators group. */
const accountId = /^S-1-(5-21|12-1)-[\d-]+$/;

export function currentUser(): string {
  const { username } = userInfo();
  const domain = process.platform === 'win32' && process.env.USERDOMAIN;
  return domain ? `${domain}\\${username}` : username;
}

/** A folder made in an elevated shell belongs to the Administrators group: then it is the current user. */
function windowsOwnerOf(store: string): string {
  const script = '(Get-Acl -LiteralPath $env:FOLDER).GetOwner([Security.Principal.SecurityIdentifier]).Value';
  const { stdout } = spawnSync('powershell', ['-NoProfile', '-NonInteractive', '-Command', script], {
    encoding: 'utf8',
    env: { ...process.env, FOLDER: store },
  });
  const owner = stdout?.trim() ?? '';
  return accountId.test(owner) ? owner : currentUser();
}

/** The name of a folder's owner; its number where this machine has no name for it. */
export function ownerOf(store: string): string {
  if (process.platform === 'win32') return windowsOwnerOf(store);
  const { uid: self, username } = userInfo();
  // The folder of a service that is removed may be gone.
  const uid = statSync(store, { throwIfNoEntry: false })?.uid ?? self;
  if (uid === self) return username;
  const { stdout } = spawnSync('id', ['-nu', `${uid}`], { encoding: 'utf8' });
  return stdout?.trim() || `${uid}`;
}
