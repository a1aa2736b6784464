import { everywhere, freePort, NetworkError } from '@murmuration/network';
import type { Store } from '@murmuration/store';
import { defaults } from '../defaults.ts';
import { savedConfig } from '../peer-config.ts';
import { lastPort } from './saved-addresses.ts';

/**
 * Where to listen. By default on all interfaces, with the port of the last time: others remember it, and a router may
 * forward it. A number alone is a port on all interfaces.
 */
export async function listenAddresses(
  listen: readonly string[],
  store: Pick<Store, 'getSetting'>,
): Promise<readonly string[]> {
  const [only = '', ...more] = listen;
  const isDefault = more.length === 0 && isAnyPort(only);
  if (isDefault) return everywhere(lastPort(store) ?? (await freePort()));
  if (more.length === 0 && only.endsWith('/tcp/0')) return [only.replace(/0$/, `${lastPort(store) ?? 0}`)];
  return listen.flatMap((address) => (isPort(address) ? everywhere(Number(address)) : [address]));
}

/** Opens a network where the peer listened the last time; if that port is taken or reserved, on any free port. */
export async function openAtUsualPort<Opened>(
  listen: readonly string[],
  store: Pick<Store, 'getSetting'>,
  open: (addresses: readonly string[]) => Promise<Opened>,
): Promise<Opened> {
  const usual = await listenAddresses(listen, store);
  return open(usual).catch((error: unknown) => {
    if (!(error instanceof NetworkError) || error.code !== 'port-in-use') throw error;
    return open(
      listen.flatMap((address) =>
        isAnyPort(address) ? defaults.listen : isPort(address) ? usual : [address],
      ),
    );
  });
}

/** Returns the peer's configured or last used port; `undefined` if it has neither. */
export function usualPort(store: Pick<Store, 'getSetting'>): number | undefined {
  const ports = (savedConfig(store).listen ?? []).map((address) =>
    Number(isPort(address) ? address : (/\/tcp\/(\d+)/.exec(address)?.[1] ?? 0)),
  );
  return ports.find((port) => port > 0) ?? lastPort(store);
}

/** Whether any free port will do, on all interfaces. */
const isAnyPort = (address: string): boolean => address === defaults.listen[0] || address === '0';

/** Whether a text is a port alone. */
export const isPort = (text: string): boolean => /^\d{1,5}$/.test(text) && Number(text) <= 65_535;
