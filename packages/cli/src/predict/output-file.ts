import {
  closeSync,
  existsSync,
  fsyncSync,
  openSync,
  realpathSync,
  renameSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { dirname, resolve } from 'node:path';
import { diskError, removeFile, whenFreeSync } from '@murmuration/files';
import { CliError } from '../errors.ts';

/** Equal for all names of one file or folder. */
function identityOf(path: string): string | undefined {
  const stats = statSync(path, { bigint: true, throwIfNoEntry: false });
  return stats && `${stats.dev}:${stats.ino}`;
}

const targetOf = (path: string): string => (existsSync(path) ? realpathSync(path) : resolve(path));

const withFolders = (path: string): readonly string[] =>
  dirname(path) === path ? [path] : [path, ...withFolders(dirname(path))];

function problemOf(path: string, inputs: readonly string[]): string | undefined {
  const taken = new Set(inputs.map(identityOf).filter(Boolean));
  if (withFolders(targetOf(path)).some((place) => taken.has(identityOf(place))))
    return 'it is part of the data. Choose a path outside --data.';
  if (statSync(path, { throwIfNoEntry: false })?.isFile() === false)
    return 'it is not a regular file. Name a file, or omit --out to print the predictions.';
  if (/\.(xlsx?|ods|parquet|tsv|gz|zst)$/i.test(path))
    return 'predictions are CSV. Use a name that ends in .csv.';
  return undefined;
}

/**
 * Writes a file piece by piece. It appears, or replaces an older one, only when `work` has succeeded. Throws `CliError`
 * `bad-option` for a path among or below `inputs`, and `EngineError` `disk`, `disk-full`.
 */
export async function withOutputFile<Result>(
  path: string,
  inputs: readonly string[],
  work: (write: (text: string) => void) => Promise<Result>,
): Promise<Result> {
  const problem = problemOf(path, inputs);
  if (problem) throw new CliError(`Cannot write ${path}: ${problem}`, { code: 'bad-option', path });
  function onDisk<Value>(operation: () => Value): Value {
    try {
      return operation();
    } catch (error) {
      throw diskError(error, 'write', path);
    }
  }
  const target = targetOf(path);
  const temporary = `${target}.${process.pid}.partial`;
  const file = onDisk(() => openSync(temporary, 'w', statSync(target, { throwIfNoEntry: false })?.mode));
  const discard = (): void => removeFile(temporary);
  process.once('exit', discard);
  try {
    let result: Result;
    try {
      result = await work((text) => onDisk(() => writeFileSync(file, text)));
      onDisk(() => fsyncSync(file));
    } finally {
      closeSync(file);
    }
    onDisk(() => whenFreeSync(() => renameSync(temporary, target), process.platform));
    return result;
  } finally {
    process.off('exit', discard);
    discard();
  }
}
