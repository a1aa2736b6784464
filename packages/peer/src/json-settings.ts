/** Settings of a folder. Most are JSON; lists of signed statements are CBOR. */

import { decodeCbor } from '@murmuration/base';
import type { Settings } from '@murmuration/store';
import { fromString as bytesOf } from 'uint8arrays/from-string';
import { toString as textOf } from 'uint8arrays/to-string';

export const putJson = (store: Pick<Settings, 'putSetting'>, key: string, value: unknown): void =>
  store.putSetting(key, bytesOf(JSON.stringify(value)));

/** What this program put there, or an earlier release of it. */
export function getJson<Value>(store: Pick<Settings, 'getSetting'>, key: string): Value | undefined {
  const bytes = store.getSetting(key);
  return bytes && (JSON.parse(textOf(bytes)) as Value);
}

export function getList<Item = Uint8Array>(
  store: Pick<Settings, 'getSetting'>,
  key: string,
): readonly Item[] {
  const bytes = store.getSetting(key);
  return bytes ? (decodeCbor(bytes) as Item[]) : [];
}
