import { existsSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { realPathOf } from './real-path.ts';

/** The folders that the clients create on Windows, on Linux, and in macOS's `Library/CloudStorage`. */
const folderNames: readonly (readonly [service: string, name: RegExp])[] = [
  ['OneDrive', /^OneDrive( ?-.+)?$/],
  ['iCloud Drive', /^(Mobile Documents|iCloud ?Drive)$/],
  ['Dropbox', /^(.+ )?Dropbox( \(.+\)|-.+)?$/],
  ['Google Drive', /^(Google Drive|GoogleDrive-.+|My Drive|Shared drives)$/],
];

/** The cloud service that synchronizes a folder, as far as its path shows. The folder need not exist. */
export function syncServiceOf(folder: string, home: string = process.env.HOME ?? ''): string | undefined {
  // macOS leaves these two in place when it synchronizes them, and links to them from iCloud Drive.
  const ofICloud = ['Desktop', 'Documents']
    .filter((name) => existsSync(join(home, 'Library/Mobile Documents/com~apple~CloudDocs', name)))
    .map((name) => realPathOf(join(home, name)));
  for (let path = realPathOf(resolve(folder)); path !== dirname(path); path = dirname(path)) {
    if (ofICloud.includes(path)) return 'iCloud Drive';
    for (const [service, name] of folderNames) if (name.test(basename(path))) return service;
  }
  return undefined;
}
