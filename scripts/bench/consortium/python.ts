/** The Python side: public data, and the rivals. */
import { execFileSync } from 'node:child_process';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { unpackPackage } from '../../debian-package.ts';
import type { Kind } from './play.ts';

export interface Rivals {
  readonly bestAlone: number;
  readonly pooled: number;
  readonly flower: number;
  /** Of Flower's best run: local steps per round, and the payload that one site sent and received. */
  readonly flowerSteps: number;
  readonly flowerBytes: number;
}

const runScript = (python: string, name: string, ...words: readonly string[]): string =>
  execFileSync(python, ['-B', fileURLToPath(new URL(name, import.meta.url)), ...words], {
    encoding: 'utf8',
    stdio: ['ignore', 'pipe', 'inherit'],
  });

/** A Python with Flower and the data, made in `folder`. */
export function installFlower(folder: string): string {
  const python = join(folder, 'bin/python3');
  execFileSync('python3', ['-m', 'venv', folder]);
  const names = ['torch==2.16.0', 'flwr==1.47.0', 'scikit-learn', 'statsmodels', 'pillow'];
  execFileSync(python, ['-m', 'pip', 'install', '--quiet', ...names]);
  return python;
}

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

export const trainRivals = (python: string, kind: Kind, folder: string, samples: number): Rivals =>
  JSON.parse(runScript(python, 'rivals.py', kind, folder, `${samples}`)) as Rivals;
