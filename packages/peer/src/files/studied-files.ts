/** The files that a peer has named as memorized. It saves digests of the paths, since backups contain the settings. */
import { sha256 } from '@murmuration/base';
import type { Settings } from '@murmuration/store';
import { getJson, putJson } from '../json-settings.ts';

const setting = 'studied-files';

const digestOf = (path: string): string => Buffer.from(sha256(Buffer.from(path))).toString('base64', 0, 9);

/** As of the last reading of the data. */
export const hasStudiedFiles = (store: Pick<Settings, 'getSetting'>): boolean =>
  Boolean(getJson<string[]>(store, setting)?.length);

/** Names the new files before it saves them, so that a crash conceals none. */
export function noteStudied(
  store: Pick<Settings, 'getSetting' | 'putSetting'>,
  studied: readonly string[],
  name: (news: { readonly files: readonly string[]; readonly isFirst: boolean }) => void,
): void {
  const known = new Set(getJson<string[]>(store, setting));
  const files = studied.filter((path) => !known.has(digestOf(path)));
  if (files.length > 0) name({ files, isFirst: known.size === 0 });
  putJson(store, setting, studied.map(digestOf));
}
