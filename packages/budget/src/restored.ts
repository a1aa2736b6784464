/**
 * A restored peer lacks what its original spent after the backup. Only the ledger that the original charged has that, so
 * a peer registers in its ledger. A registration is tied to its inode: a ledger that is restored, too, has lost it.
 */
import { randomBytes } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { flushFolderSync, removeTree, whenFreeSync } from '@murmuration/system';
import { collectionIds } from './collections.ts';

/** Whether a peer has started with differential privacy in this ledger, or with this folder as its own. */
export const isInUse = (folder: string): boolean => existsSync(folder);

const markerIn = (own: string): string => join(own, 'restored');

/** Records that the peer's own folder may lack spending, until a ledger or a `Declaration` of `spent` accounts for it. */
export function markRestored(own: string): void {
  mkdirSync(own, { recursive: true, mode: 0o700 });
  writeFileSync(markerIn(own), '', { mode: 0o600 });
  flushFolderSync(own);
}

export const isMarkedRestored = (own: string): boolean => existsSync(markerIn(own));

export const clearRestored = (own: string): void => removeTree(markerIn(own));

const registrationPath = (ledger: string, peer: string): string => join(ledger, `peer-${peer}`);

function inodeOf(path: string): string {
  const { ino, birthtimeMs } = statSync(path, { bigint: true });
  return `${ino} ${birthtimeMs}`;
}

function registrationOf(ledger: string, peer: string): string | undefined {
  const path = registrationPath(ledger, peer);
  if (!existsSync(path)) return undefined;
  const text = whenFreeSync(() => readFileSync(path, 'utf8'));
  return text.startsWith(`${inodeOf(path)} `) ? text : undefined;
}

/**
 * Records that the peer charges this ledger from now on. Returns the registration, which the peer keeps: it stays the
 * `earlier` one as long as the peer has charged no other ledger.
 */
export function registerPeer(ledger: string, peer: string, earlier: string | undefined): string {
  if (earlier !== undefined && registrationOf(ledger, peer) === earlier) return earlier;
  const path = registrationPath(ledger, peer);
  whenFreeSync(() => writeFileSync(path, '', { mode: 0o600 }));
  const registration = `${inodeOf(path)} ${randomBytes(8).toString('hex')}`;
  whenFreeSync(() => writeFileSync(path, registration));
  return registration;
}

/** The peer charges another ledger from now on. */
export function unregisterPeer(ledger: string, peer: string): void {
  if (existsSync(registrationPath(ledger, peer))) removeTree(registrationPath(ledger, peer));
}

/** Whether this is the ledger that the peer charged when its folder was backed up, or began to charge afterwards. */
export function isLedgerOf(
  ledger: string,
  {
    peer,
    own,
    registration,
  }: { readonly peer: string; readonly own: string; readonly registration?: string | undefined },
): boolean {
  const found = registrationOf(ledger, peer);
  if (registration !== undefined) return found === registration;
  if (existsSync(registrationPath(ledger, peer))) return found !== undefined;
  // 0.5.0 did not register.
  const [ours, all] = [collectionIds(own), collectionIds(ledger)];
  return ours.length > 0 && ours.every((id) => all.includes(id));
}
