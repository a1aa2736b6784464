/** Compares a peer's data with its `EarlierFiles`. What was skipped becomes an ordinary exclusion; in doubt the owner decides. */
import { resolve } from 'node:path';
import { type DataSettings, dataSettingsOf, patternsOf, withHint } from '@murmuration/base';
import {
  DocumentsError,
  type FileMark,
  isPresent,
  isUnread,
  isWithin,
  type ReadFile,
  readTexts,
  type TextTaker,
} from '@murmuration/documents';
import type { Store } from '@murmuration/store';
import { PeerError } from '../errors.ts';
import { areAlike } from '../files/saved-columns.ts';
import type { PeerComponents } from '../peer.ts';
import { type PeerConfigInput, saveConfig, savedConfig } from '../peer-config.ts';
import { type EarlierFiles, earlierFilesOf, keysOf, recordEarlierFiles } from './earlier-files.ts';

type Chosen = Pick<PeerConfigInput, 'data' | 'privacy' | keyof DataSettings>;

export interface SkippedFiles {
  /** They were not read, and would be now. */
  readonly skipped: readonly string[];
  /** They may have been skipped, or more of their text would be read now. */
  readonly doubtful: readonly string[];
}

/** Translations give each sentence twice, and an export's conversations far more than its titles. A new layout adds little. */
const textGrowthMax = 1.5;

const isSpreadsheet = (path: string): boolean => /\.xls[xm](\.gz)?$/i.test(path);
const isTable = (path: string): boolean => isSpreadsheet(path) || /\.([ct]sv|tab|tmx)(\.gz)?$/i.test(path);
const hasRecords = (path: string): boolean =>
  isTable(path) || /\.(jsonl?|ndjson|parquet)(\.\w+)?$/i.test(path);
const isInArchive = (path: string): boolean => /\.zip[\\/]/i.test(path);

/** The files at a path, without those that `opens` accepts and that have no text. A locked one may have some. */
async function filesAt(
  path: string,
  chosen: Chosen,
  opens: (file: FileMark) => boolean = () => false,
): Promise<readonly (FileMark & Pick<ReadFile, 'bytes'>)[]> {
  const files: ReadFile[] = [];
  const taker: TextTaker = {
    recall: (file) =>
      opens(file)
        ? undefined
        : { ...file, format: '', documents: 0, bytes: 0, beginning: '', digest: file.path },
    take() {},
    keep(file) {
      files.push(file);
      return 0;
    },
    drop(double) {
      if (double) files.push(double);
    },
  };
  const units = chosen.privacy ? { field: chosen.privacy.unit, isOptional: true } : undefined;
  try {
    const { left } = await readTexts([path], taker, { ...dataSettingsOf(chosen), units });
    return [
      ...files,
      ...left.filter(isUnread).map((file) => ({ ...file, size: 0, modifiedMs: 0, bytes: 0 })),
    ];
  } catch (error) {
    // The engine reports it.
    if (error instanceof DocumentsError && error.code === 'no-documents') return [];
    throw error;
  }
}

interface Comparison extends SkippedFiles {
  /** The chosen paths that may have some of the earlier data. */
  readonly compared: readonly string[];
  /** Whether those data were found at another path. */
  readonly hasMoved: boolean;
}

async function compare({ paths, settled, read }: EarlierFiles, chosen: Chosen): Promise<Comparison> {
  const shareOf = (file: FileMark): number | null | undefined =>
    keysOf(file)
      .map((key) => read?.[key])
      .find((share) => share !== undefined);
  const isKnown = (file: FileMark): boolean => shareOf(file) !== undefined;
  const isOpen = ({ path }: FileMark): boolean => !settled.some((done) => isWithin(path, done));
  const mayHaveMoved = paths.some((path) => !isPresent(path));
  const [skipped, doubtful, compared]: [string[], string[], string[]] = [[], [], []];
  let hasMoved = false;
  for (const root of (chosen.data ?? []).map((path) => resolve(path))) {
    const files = settled.includes(root) ? [] : (await filesAt(root, chosen)).filter(isOpen);
    const isEarlier = paths.some((path) => areAlike(path, root)) || files.some(isKnown);
    if (files.length === 0 || !(isEarlier || mayHaveMoved)) continue;
    compared.push(root);
    hasMoved ||= (isEarlier || !read) && !paths.includes(root);
    const names = files.map(({ path }) => path);
    if (!isEarlier || !read) doubtful.push(...names.filter((path) => isTable(path) || isInArchive(path)));
    else if (names.every(isInArchive) && !files.some(isKnown)) skipped.push(root);
    else {
      // An option for another table could make a spreadsheet readable later.
      const opens = (file: FileMark): boolean =>
        isKnown(file) ? hasRecords(file.path) : !isSpreadsheet(file.path);
      for (const file of (await filesAt(root, chosen, opens)).filter(isOpen)) {
        const share = shareOf(file);
        if (share === undefined) skipped.push(file.path);
        else if (share !== null && file.bytes > textGrowthMax * share * file.size) doubtful.push(file.path);
      }
    }
  }
  return { skipped, doubtful, compared, hasMoved };
}

/** What the next start would find in these data. It records nothing. */
export async function skippedFiles(store: Store, chosen: Chosen): Promise<SkippedFiles> {
  const earlier = earlierFilesOf(store);
  return earlier ? compare(earlier, chosen) : { skipped: [], doubtful: [] };
}

export const doubtInWords = (path: string): string =>
  withHint(
    `${path} would be trained on, though an earlier version may have skipped all or a part of it. Exclude it, name its columns, or confirm the files`,
    'Check `murmur data show`, then start with --exclude and its path, with --field, or with --confirm-data.',
  );

/** Throws `PeerError` `restriction-lapsed` for a doubtful file. */
export function checkDoubts({ doubtful: [path] }: SkippedFiles): void {
  if (path) throw new PeerError(doubtInWords(path), { code: 'restriction-lapsed', path });
}

/**
 * Before a peer reads its data: saves the skipped files as exclusions, and returns them. It names them first, so that a crash
 * conceals none. Throws as `checkDoubts`, unless the owner confirms the files.
 */
export async function excludeSkipped(
  store: Store,
  chosen: Chosen,
  isConfirmed: boolean,
  components: Pick<PeerComponents, 'onEvent'>,
): Promise<readonly string[]> {
  const earlier = earlierFilesOf(store);
  if (!earlier) return [];
  const { compared, hasMoved, ...files } = await compare(earlier, chosen);
  if (!isConfirmed) checkDoubts(files);
  const [path] = files.skipped;
  const reason = 'an earlier version did not train on it, so it is saved as --exclude';
  if (path) components.onEvent?.({ kind: 'files-skipped', count: files.skipped.length, path, reason });
  const settled = [...earlier.settled, ...compared];
  const isReplaced = (old: string): boolean => hasMoved && !isPresent(old) && !chosen.data?.includes(old);
  const paths = earlier.paths.filter(
    (old) => !isReplaced(old) && !settled.some((root) => isWithin(old, root)),
  );
  store.atomically(() => {
    saveConfig(store, patternsOf({ exclude: files.skipped }, savedConfig(store)));
    recordEarlierFiles(store, paths.length > 0 ? { ...earlier, paths, settled } : undefined);
  });
  return files.skipped;
}
