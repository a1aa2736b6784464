/** Sketches of data, as files of the ledger. */
import { hash, randomUUID } from 'node:crypto';
import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { removeFile, throwIfHeld, whenFreeSync, writeWholeFile } from '@murmuration/system';
import { BudgetError } from './errors.ts';

/** Of each path, at up to a few MB each. The records of older versions are still known by their marks. */
const versionsMax = 8;

/** Sorted hashes by kind. */
export type Sketch = Readonly<Record<string, BigUint64Array>>;

export const nameOf = (text: string): string => hash('sha256', text).slice(0, 32);

export function readSketch(path: string): Sketch {
  try {
    return JSON.parse(
      whenFreeSync(() => readFileSync(path, 'utf8')),
      (_, value) =>
        typeof value === 'string'
          ? new BigUint64Array(new Uint8Array(Buffer.from(value, 'base64')).buffer)
          : value,
    );
  } catch (cause) {
    throwIfHeld(cause, path);
    throw new BudgetError(
      `${path}: this file of the privacy account is damaged. Delete it, then start the peer that uses the data with --privacy or --sites.`,
      { code: 'disk', path },
      { cause },
    );
  }
}

export function keepSketch(folder: string, sketch: Sketch): void {
  const text = JSON.stringify(sketch, (_, value) =>
    value instanceof BigUint64Array ? Buffer.from(value.slice().buffer).toString('base64') : value,
  );
  const file = join(folder, `${nameOf(text)}.json`);
  if (!existsSync(file)) writeWholeFile(file, text, { temporary: join(folder, randomUUID()), mode: 0o600 });
  for (const old of versionsIn(folder).slice(versionsMax)) removeFile(old);
}

/** The newest first. */
export const versionsIn = (folder: string): readonly string[] =>
  (existsSync(folder) ? readdirSync(folder) : [])
    .filter((name) => name.endsWith('.json'))
    .map((name) => join(folder, name))
    .sort((a, b) => statSync(b).mtimeMs - statSync(a).mtimeMs);
