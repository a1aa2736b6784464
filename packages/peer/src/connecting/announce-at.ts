import type { Settings } from '@murmuration/store';
import { putJson } from '../json-settings.ts';
import { configSetting, type PeerConfigInput } from '../peer-config.ts';
import { saveAddresses } from './saved-addresses.ts';

/** Saves a new peer's public addresses, for its links and its first start. */
export function announceAt(store: Settings, addresses: readonly string[]): void {
  const config: Partial<PeerConfigInput> = { announce: [...addresses] };
  putJson(store, configSetting, config);
  saveAddresses(store, { own: [], announced: addresses, known: [], connected: [] });
}
