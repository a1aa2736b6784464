import { renameSync, unlinkSync } from 'node:fs';

/** What systems do differently; a test brings its own. */
export interface FileSystem {
  readonly platform: NodeJS.Platform;
  rename(from: string, to: string): void;
  unlink(path: string): void;
}

/** That of this machine. */
export const fileSystem: FileSystem = {
  platform: process.platform,
  rename: renameSync,
  unlink: unlinkSync,
};
