import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';

/** The allocated bytes of a folder's files that were written since a time, without logs. 0 if it cannot be listed just now. */
export function bytesWrittenSince(directory: string, timeMs: number): number {
  try {
    return readdirSync(directory, { recursive: true, withFileTypes: true })
      .filter((entry) => entry.isFile() && !entry.name.includes('.log'))
      .map((entry) => statSync(join(entry.parentPath, entry.name)))
      .reduce(
        (sum, { size, blocks, mtimeMs }) => sum + (mtimeMs >= timeMs ? Math.min(size, 512 * blocks) : 0),
        0,
      );
  } catch {
    return 0;
  }
}
