import { closeSync, fsyncSync, openSync } from 'node:fs';
import { open } from 'node:fs/promises';
import { fileSystem } from './file-system.ts';
import { whenFree } from './held-files.ts';

/** Windows flushes no folders (EPERM); NTFS keeps a journal of names. */
const flushesFolders = (platform: NodeJS.Platform): boolean => platform !== 'win32';

/** Waits until what any process wrote to a file is on the disk. Windows flushes only what is open for writing. */
export async function flushFile(path: string): Promise<void> {
  const file = await whenFree(() => open(path, 'r+'));
  try {
    await file.sync();
  } finally {
    await file.close();
  }
}

/** Makes the names in a folder durable: a new or renamed file is on the disk only when its folder is, too. */
export async function flushFolder(
  path: string,
  platform: NodeJS.Platform = fileSystem.platform,
): Promise<void> {
  if (!flushesFolders(platform)) return;
  const folder = await open(path, 'r');
  try {
    await folder.sync();
  } finally {
    await folder.close();
  }
}

/** The same for callers that cannot wait. */
export function flushFolderSync(path: string, platform: NodeJS.Platform = fileSystem.platform): void {
  if (!flushesFolders(platform)) return;
  const folder = openSync(path, 'r');
  try {
    fsyncSync(folder);
  } finally {
    closeSync(folder);
  }
}
