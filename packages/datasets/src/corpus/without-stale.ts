import { staleBytesMin } from '../defaults.ts';
import { CorpusError } from '../errors.ts';
import type { Making, StoredFile, TokenStore } from './token-store.ts';

const bytesOf = ({ extents }: StoredFile<string>): number =>
  Object.values(extents).reduce((sum, { start, end }) => sum + end - start, 0);

/** Wins back the room of files that have changed or gone, once it is more than the others take. */
export function withoutStale<Name extends string>(
  store: TokenStore<Name>,
  files: readonly StoredFile<Name>[],
  making: Making,
  staleMin: number = staleBytesMin,
): TokenStore<Name> {
  const live = files.reduce((sum, stored) => sum + bytesOf(stored), 0);
  const stale = store.size - live;
  if (stale < staleMin || stale < live) return store;
  try {
    return store.copyOnly(files, making);
  } catch (error) {
    if (error instanceof CorpusError && error.code === 'disk-full') return store;
    throw error;
  }
}
