import { execFileSync } from 'node:child_process';
import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { checkoutFiles } from '../../scripts/test/test-files.ts';

const root = fileURLToPath(new URL('../..', import.meta.url));

export const git = (cwd: string, ...args: readonly string[]): string =>
  execFileSync('git', args, { cwd, encoding: 'utf8' }).trim();

/** A new repository whose one commit has the files of this checkout as they are. It shares no tags with it. */
export function copyRepository(folder: string): void {
  for (const file of checkoutFiles(root)) cpSync(join(root, file), join(folder, file));
  git(folder, 'init', '--quiet');
  const settings = {
    'user.name': 'Test',
    'user.email': 'test@example.org',
    'commit.gpgSign': 'false',
    'tag.gpgSign': 'false',
  };
  for (const [name, value] of Object.entries(settings)) git(folder, 'config', name, value);
  git(folder, 'add', '--all');
  git(folder, 'commit', '--quiet', '--message', 'copy');
}
