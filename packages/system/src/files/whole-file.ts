import { closeSync, fsyncSync } from 'node:fs';
import { type FileSystem, fileSystem } from './file-system.ts';
import { openWhenFree, whenFreeSync } from './held-files.ts';
import { writeAll } from './large-buffers.ts';
import { removeFile } from './remove.ts';

export interface WholeFileInit {
  /** What the file is called until it is whole: a path in the same folder. A crash may leave it there. */
  readonly temporary: string;
  readonly mode?: number;
  /** Whether to wait until the contents are on the disk (default). The name is when its folder was flushed. */
  readonly isFlushed?: boolean;
}

/** Writes a file under a temporary name, then renames it: who looks finds the old file or the new one, whole. */
export function writeWholeFile(
  path: string,
  contents: string | Uint8Array | Iterable<Uint8Array>,
  { temporary, mode, isFlushed = true }: WholeFileInit,
  system: FileSystem = fileSystem,
): void {
  try {
    const file = openWhenFree(temporary, 'w', mode);
    try {
      const bytes = typeof contents === 'string' ? Buffer.from(contents) : contents;
      for (const piece of bytes instanceof Uint8Array ? [bytes] : bytes) writeAll(file, piece);
      if (isFlushed) fsyncSync(file);
    } finally {
      closeSync(file);
    }
    whenFreeSync(() => system.rename(temporary, path), system.platform);
  } catch (error) {
    removeFile(temporary, system);
    throw error;
  }
}
