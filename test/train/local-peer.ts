import type { TestContext } from 'node:test';
import { temporaryFolder } from '../temporary-folder.ts';

export const peerOptions = {
  directory: 'peer',
  listen: ['/ip4/127.0.0.1/tcp/0'],
  mdns: false,
  threads: 1,
  limits: { onBattery: true },
};

/** Makes a new folder the working directory, until the test ends. */
export function enterFolder(t: TestContext): string {
  const before = process.cwd();
  t.after(() => process.chdir(before));
  const folder = temporaryFolder(t);
  process.chdir(folder);
  return folder;
}
