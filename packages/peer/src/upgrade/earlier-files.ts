/**
 * What a version up to 0.8.0 has read of a peer's text. It skipped spreadsheets, archives and some tables, and its owner
 * may rely on that. Only its token cache tells which, and the next reading replaces that cache. The data themselves may
 * have moved or be unplugged, so the record lasts until a start has found them.
 */
import { basename, join } from 'node:path';
import { sha256 } from '@murmuration/base';
import { filesRead, isEarlierCache } from '@murmuration/datasets';
import type { FileMark } from '@murmuration/documents';
import type { Store } from '@murmuration/store';
import { getJson, putJson } from '../json-settings.ts';
import { storedChain } from '../ledger/stored-chain.ts';
import { recordedChoices } from '../memorizing/past-choices.ts';
import { savedConfig } from '../peer-config.ts';

export interface EarlierFiles {
  /** The saved data that no start has found yet. */
  readonly paths: readonly string[];
  /** The data whose skipped files are saved as exclusions. */
  readonly settled: readonly string[];
  /**
   * By `keysOf`: the bytes of text for each byte of a file, or `null` where the cache has erased that. Absent without a
   * cache, as in a restored backup.
   */
  readonly read?: Readonly<Record<string, number | null>>;
}

const setting = 'earlier-files';

/** A file is known at its place, and by name and size after a move. These are digests, since backups contain the settings. */
export const keysOf = ({ path, size }: FileMark): string[] =>
  [path, `${basename(path)}/${size}`].map((key) =>
    Buffer.from(sha256(Buffer.from(key))).toString('base64', 0, 9),
  );

function inferred(store: Store): EarlierFiles | undefined {
  const { data: paths = [] } = savedConfig(store);
  if ((storedChain(store).at(-1)?.run.data.kind ?? 'text') !== 'text') return undefined;
  const texts = join(store.directory, 'engine', 'texts');
  const files = filesRead(texts);
  if (!files) {
    const choices = recordedChoices(store);
    const isEarlier = (!choices || 'unknown' in choices) && !getJson(store, 'reads-tables');
    return isEarlier && paths.length > 0 ? { paths, settled: [] } : undefined;
  }
  if (!isEarlierCache(texts)) return undefined;
  const shares = files.flatMap((file) =>
    keysOf(file).map((key) => [key, file.size > 0 ? file.bytes / file.size : null] as const),
  );
  return { paths, settled: [], read: Object.fromEntries(shares) };
}

/** Absent if no file can have been skipped, or all are saved as exclusions. */
export const earlierFilesOf = (store: Store): EarlierFiles | undefined =>
  store.isOutdated() ? inferred(store) : (getJson<EarlierFiles | null>(store, setting) ?? undefined);

export const recordEarlierFiles = (store: Store, files: EarlierFiles | undefined): void =>
  putJson(store, setting, files ?? null);
