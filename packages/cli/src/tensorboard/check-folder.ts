import { existsSync, mkdtempSync, rmdirSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { getSystemErrorMap } from 'node:util';
import { CliError } from '@murmuration/system/command';

/** Throws `CliError` `bad-option` for a `--tensorboard` that cannot be written. It leaves nothing behind. */
export function checkTensorboardFolder(folder: string): void {
  let existing = resolve(folder);
  while (!existsSync(existing) && dirname(existing) !== existing) existing = dirname(existing);
  try {
    rmdirSync(mkdtempSync(join(existing, '.murmur-')));
  } catch (cause) {
    const { errno = 0, message } = cause as NodeJS.ErrnoException;
    const reason = getSystemErrorMap().get(errno)?.[1] ?? message;
    throw new CliError(
      `Cannot write TensorBoard logs to ${folder}: ${reason} (${existing}). Pass --tensorboard with a folder that you can write to.`,
      { code: 'bad-option', path: folder },
      { cause },
    );
  }
}
