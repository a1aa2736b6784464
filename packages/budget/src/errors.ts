import { FactError } from '@murmuration/base';

export type BudgetErrorCode =
  /** Another step would exceed the privacy budget. */
  | 'budget-spent'
  /** The same records are already protected with a different privacy unit. */
  | 'other-unit'
  /** The privacy guarantee cannot be met for this data. */
  | 'bad-settings'
  /** The privacy account cannot be read or written. */
  | 'disk';

/** The privacy budget cannot be opened or charged. */
export class BudgetError extends FactError<BudgetErrorCode> {}

const unwritable: readonly (string | undefined)[] = ['EACCES', 'EPERM', 'EROFS', 'ENOENT', 'ENOTDIR'];

/** A file operation's error, by what was to be done. */
export function diskError(cause: unknown, path: string): BudgetError {
  if (cause instanceof BudgetError) return cause;
  const { code, message } = cause as NodeJS.ErrnoException;
  const remedy = unwritable.includes(code)
    ? '. Set MURMUR_PRIVACY_LEDGER to a directory that this user can write to.'
    : '';
  return new BudgetError(
    `Cannot update the privacy account in ${path}: ${message}${remedy}`,
    { code: 'disk', path },
    { cause },
  );
}
