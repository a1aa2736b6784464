import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { installInto, packInto } from '../install-package.ts';

/** Builds a release from its commit. Returns the path of its `murmur` below `folder`. */
export function installRelease(folder: string, commit: string): string {
  const at = (name: string): string => join(folder, name);
  const root = join(import.meta.dirname, '../..');
  execFileSync('git', ['clone', '--quiet', '--shared', '--no-checkout', root, at('source')]);
  execFileSync('git', ['checkout', '--quiet', commit], { cwd: at('source') });
  return installInto(at('installed'), packInto(at('packed'), at('source')), at('npm'));
}
