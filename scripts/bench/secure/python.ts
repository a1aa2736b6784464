/** The Python side: public data, and training in one place. */
import { execFileSync } from 'node:child_process';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { unpackPackage } from '../../debian-package.ts';
import type { Kind } from './firewalled-sites.ts';

const runScript = (python: string, name: string, ...words: readonly string[]): string =>
  execFileSync(python, ['-B', fileURLToPath(new URL(name, import.meta.url)), ...words], {
    encoding: 'utf8',
    stdio: ['ignore', 'pipe', 'inherit'],
  });

export function writeSites(python: string, kind: Kind, folder: string): void {
  const sources = [];
  if (kind === 'images') {
    const download = join(folder, 'download');
    mkdirSync(download, { recursive: true });
    unpackPackage('dataset-fashion-mnist', download);
    sources.push(join(download, 'package/usr/share/datasets/fashion-mnist'));
  }
  runScript(python, 'write_sites.py', kind, folder, ...sources);
}

/** The test score of training in one place, at the best learning rate. */
export const trainPooled = (python: string, kind: Kind, folder: string, samples: number): number =>
  Number(runScript(python, 'networks.py', kind, folder, `${samples}`));
