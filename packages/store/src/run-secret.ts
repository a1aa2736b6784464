import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { whenFreeSync } from '@murmuration/system';
import { writeFileDurably } from './durable-file.ts';
import { StoreError, storeErrorOf } from './errors.ts';

const secretLength = 32;
const pathOf = (directory: string): string => join(directory, 'secret');

/** The secret of a closed run, hex in a file that only its owner reads; `undefined` for an open run. */
export function readRunSecret(directory: string): Uint8Array | undefined {
  const path = pathOf(directory);
  let text: string;
  try {
    text = whenFreeSync(() => readFileSync(path, 'utf8')).trim();
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return undefined;
    throw storeErrorOf(error, path);
  }
  const secret = new Uint8Array(Buffer.from(text, 'hex'));
  if (secret.length === secretLength && text.length === 2 * secretLength) return secret;
  throw new StoreError(
    `${path} is damaged: it must contain the run's secret as ${2 * secretLength} hex digits.`,
    { code: 'corrupt', path },
  );
}

/** Keeps the secret; durable when it returns. */
export function writeRunSecret(directory: string, secret: Uint8Array): void {
  writeFileDurably(pathOf(directory), `${Buffer.from(secret).toString('hex')}\n`);
}
