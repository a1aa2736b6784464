/** The Python environments of the rivals. Each is made in `folder`, and the path of its Python is returned. */
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';

function installPyTorch(folder: string, others: readonly string[]): string {
  const python = join(folder, 'bin/python3');
  execFileSync('python3', ['-m', 'venv', folder]);
  for (const name of ['torch==2.16.0', ...others])
    execFileSync(python, ['-m', 'pip', 'install', '--quiet', name]);
  return python;
}

export const installPeft = (folder: string, ...others: readonly string[]): string =>
  installPyTorch(folder, ['peft', ...others]);

export const installFlower = (folder: string): string => installPyTorch(folder, ['flwr==1.47.0']);

/** For the data and the pooled networks of `secure`. */
export const installStatsmodels = (folder: string): string =>
  installPyTorch(folder, ['scikit-learn', 'statsmodels', 'pillow']);
