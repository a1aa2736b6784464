/** What a folder remembers of its page, so that a bookmark stays good. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { isHeld, whenFreeSync, writeWholeFile } from '@murmuration/system';
import { makeKey } from '@murmuration/system/web';

const read = (store: string, name: string): string => {
  try {
    return whenFreeSync(() => readFileSync(join(store, name), 'utf8')).trim();
  } catch {
    return '';
  }
};

/**
 * Whoever may only read the folder can look at the page all the same: its address is another one each time. The folder may
 * also go while its page is open.
 */
function remember(store: string, name: string, text: string): void {
  const path = join(store, name);
  try {
    writeWholeFile(path, `${text}\n`, { temporary: `${path}.new`, mode: 0o600 });
  } catch (error) {
    const { code = '' } = error as NodeJS.ErrnoException;
    if (!isHeld(error) && !['EACCES', 'EPERM', 'EROFS', 'ENOENT'].includes(code)) throw error;
  }
}

/** Who has the key may do what the page offers. */
export function keyOf(store: string): string {
  const known = read(store, 'page-key');
  if (/^[\w-]{22,32}$/.test(known)) return known;
  const key = makeKey();
  remember(store, 'page-key', key);
  return key;
}

/** Where a page is served, with its key; without the key when it no longer is. */
export const addressOf = (store: string): URL | undefined =>
  URL.parse(read(store, 'page-address')) ?? undefined;

export const noteAddress = (store: string, address: string): void => remember(store, 'page-address', address);

/** Nobody serves the page there any more. */
export function forgetKey(store: string, address: string): void {
  if (addressOf(store)?.href === address) noteAddress(store, new URL('/', address).href);
}

/** Where the page is to be the next time. */
export const notePort = (store: string, address: string): void =>
  remember(store, 'page-port', new URL(address).port);

/** Folders of earlier releases have only the address. */
export const lastPort = (store: string): number | undefined =>
  Number(read(store, 'page-port') || addressOf(store)?.port) || undefined;

/** The page that a running peer serves, or another `murmur page`. */
export async function servedPage(store: string): Promise<string | undefined> {
  const address = addressOf(store);
  if (!address?.hash) return undefined;
  try {
    // A kept connection may be to an earlier page on the same port.
    const headers = { connection: 'close', authorization: `Bearer ${address.hash.slice(1)}` };
    const { ok } = await fetch(`${address.origin}/metrics`, { headers, signal: AbortSignal.timeout(2_000) });
    return ok ? address.href : undefined;
  } catch {
    return undefined;
  }
}
