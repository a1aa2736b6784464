import { join, sep } from 'node:path';
import { readStore } from '@murmuration/store';

/** A peer's data paths and the amount of text read from them. */
export interface OwnTexts {
  /** Files, folders and patterns, as its owner named them; none for an observer. */
  readonly paths: readonly string[];
  /** The files and bytes of text read; absent before reading, and for a non-text run. */
  readonly read?: { readonly files: number; readonly bytes: number };
}

/** The part of a pattern that is the same for all of its files. */
const fixedPart = (path: string): string => /^[^*?[{]*/.exec(path)?.[0] ?? '';

const isIn = (file: string, path: string): boolean => {
  const fixed = fixedPart(path);
  return file === path || file.startsWith(fixed === path && !path.endsWith(sep) ? path + sep : fixed);
};

/** Returns a peer's data paths and the amount of text read from them. The peer may be running. */
export async function ownTexts(directory: string): Promise<OwnTexts> {
  const { dataRead, savedConfig } = await import('@murmuration/peer');
  const { filesRead } = await import('@murmuration/datasets');
  return readStore(directory, (store) => {
    const { data: paths = [] } = savedConfig(store);
    // Files of earlier paths stay for a while.
    const files = filesRead(join(directory, 'engine', 'texts'))?.filter(
      ({ path, documents }) => documents > 0 && paths.some((one) => isIn(path, one)),
    );
    if (!files || paths.length === 0) return { paths };
    // So do files that have been excluded since.
    const last = dataRead(store);
    if (last && last.files < files.length) return { paths, read: { files: last.files, bytes: last.bytes } };
    return { paths, read: { files: files.length, bytes: files.reduce((sum, { bytes }) => sum + bytes, 0) } };
  });
}
