/** The release that the ratios refer to, built from git. */
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { installInto, packInto } from '../../install-package.ts';

/** Version 0.7.0. */
const commit = '69b4345f';

/** Returns the path of its `murmur` below `folder`. */
export function installBaseline(folder: string, release: string = commit): string {
  const at = (name: string): string => join(folder, name);
  const root = join(import.meta.dirname, '../../..');
  execFileSync('git', ['clone', '--quiet', '--shared', '--no-checkout', root, at('source')]);
  execFileSync('git', ['checkout', '--quiet', release], { cwd: at('source') });
  return installInto(at('installed'), packInto(at('packed'), at('source')), at('npm'));
}
