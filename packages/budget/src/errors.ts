import { FactError } from '@murmuration/base';

export type BudgetErrorCode =
  /** The guarantee would not hold after another step. */
  | 'budget-spent'
  /** The same records are protected by another unit already: the two cannot be added up. */
  | 'other-unit'
  /** The guarantee cannot be kept for these data. */
  | 'bad-settings'
  /** What was spent cannot be read or kept. */
  | 'disk';

export class BudgetError extends FactError<BudgetErrorCode> {}

const unwritable: readonly (string | undefined)[] = ['EACCES', 'EPERM', 'EROFS', 'ENOENT', 'ENOTDIR'];

/** A file operation's error, by what was to be done. */
export function diskError(cause: unknown, path: string): BudgetError {
  if (cause instanceof BudgetError) return cause;
  const { code, message } = cause as NodeJS.ErrnoException;
  const remedy = unwritable.includes(code)
    ? '. Set MURMUR_PRIVACY_LEDGER to a folder that this user can write'
    : '';
  return new BudgetError(
    `cannot keep what was spent of the privacy budget in ${path}: ${message}${remedy}`,
    { code: 'disk', path },
    { cause },
  );
}
