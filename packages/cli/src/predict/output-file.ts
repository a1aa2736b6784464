import {
  closeSync,
  existsSync,
  fsyncSync,
  openSync,
  readSync,
  realpathSync,
  renameSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { dirname, resolve } from 'node:path';
import { diskError, removeFile, whenFreeSync } from '@murmuration/system';
import { CliError } from '@murmuration/system/command';

/** Equal for all names of one file or folder. */
function identityOf(path: string): string | undefined {
  const stats = statSync(path, { bigint: true, throwIfNoEntry: false });
  return stats && `${stats.dev}:${stats.ino}`;
}

const targetOf = (path: string): string => (existsSync(path) ? realpathSync(path) : resolve(path));

const withFolders = (path: string): readonly string[] =>
  dirname(path) === path ? [path] : [path, ...withFolders(dirname(path))];

/** Enough for the first line of a model with thousands of classes. */
const firstLineBytesMax = 2 ** 20;

/** Whether a file is empty, or begins as predictions do in CSV or JSON Lines. */
function isReplaceable(path: string): boolean {
  const [file, bytes] = [openSync(path, 'r'), Buffer.alloc(firstLineBytesMax)];
  try {
    const text = bytes.toString('utf8', 0, readSync(file, bytes));
    const [line = ''] = text.split(/\r?\n/, 1);
    return text === '' || (/[,"]prediction(_0)?[,"]/.test(line) && /,problem$|^\{.*,"problem":/.test(line));
  } finally {
    closeSync(file);
  }
}

function problemOf(path: string, inputs: readonly string[]): string | undefined {
  const taken = new Set(inputs.map(identityOf).filter(Boolean));
  if (withFolders(targetOf(path)).some((place) => taken.has(identityOf(place))))
    return 'it is part of the data. Choose a path outside --data.';
  if (statSync(path, { throwIfNoEntry: false })?.isFile() === false)
    return 'it is not a regular file. Name a file, or omit --out to print the predictions.';
  if (/\.(xlsx?|ods|parquet|tsv|gz|zst)$/i.test(path))
    return 'predictions are CSV. Use a name that ends in .csv.';
  if (existsSync(path) && /\.(srt|vtt)$/i.test(path))
    return 'it exists, and may have corrections. Choose another name, or delete it.';
  if (existsSync(path) && !isReplaceable(path))
    return 'it exists, and is not an output of murmur predict. Choose another name, or delete it.';
  return undefined;
}

/**
 * Writes a file piece by piece. It appears, or replaces an older one, only when `work` has succeeded. Throws `CliError`
 * `bad-option` for a path among or below `inputs` or with other content, and `EngineError` `disk`, `disk-full`.
 */
export async function withOutputFile<Result>(
  path: string,
  inputs: readonly string[],
  work: (write: (text: string) => void) => Promise<Result>,
): Promise<Result> {
  function onDisk<Value>(operation: () => Value): Value {
    try {
      return operation();
    } catch (error) {
      throw diskError(error, 'write', path);
    }
  }
  const problem = onDisk(() => problemOf(path, inputs));
  if (problem) throw new CliError(`Cannot write ${path}: ${problem}`, { code: 'bad-option', path });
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
