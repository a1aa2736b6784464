/** Question `secure`: do masked sums give the results of pooling the sites' tables? See README.md. */
import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { removeTree } from '@murmuration/files';
import { ask, flags, rivals, setUp } from '../tables/setup.ts';
import { runStudy } from './study.ts';

interface Errors {
  readonly coefficientError: number;
  /** Absent for a numeric label. */
  readonly aucError?: number;
}

export async function bench(options: readonly string[]): Promise<object> {
  const { values } = parseArgs({ args: [...options], options: flags });
  const directory = mkdtempSync(join(tmpdir(), 'murmuration-secure-'));
  try {
    const { murmur, python } = setUp(directory, values);
    const folders = resolve(values.keep ?? directory);
    const tasks = ask<Record<string, string[]>>(
      python,
      rivals,
      'write',
      values.tables ?? 'flchain,diabetes',
      folders,
    );
    const tables = [];
    for (const [name, task] of Object.entries(tasks)) {
      const folder = join(folders, name);
      const figures = {
        ...(await runStudy({ murmur, folder, task })),
        ...ask<Errors>(python, join(import.meta.dirname, 'pooled.py'), folder),
      };
      tables.push({ name, ...figures });
      console.log(
        `${name}: ${Object.entries(figures)
          .map((figure) => figure.join(' '))
          .join(', ')}`,
      );
    }
    return {
      equalRoots: tables.every(({ equalRoots }) => equalRoots),
      coefficientError: Math.max(...tables.map(({ coefficientError }) => coefficientError)),
      aucError: Math.max(...tables.flatMap(({ aucError }) => aucError ?? [])),
      tables,
    };
  } finally {
    removeTree(directory);
  }
}
