/**
 * Beside a trainer, θ_local has no memory of its own: it is the file that the trainer starts from. That file must not
 * change until the trainer replies. A block only adds sparse values to θ_local, so these wait. Any other change needs a
 * copy of the file.
 */
import type { Vector } from './shards/sharded.ts';
import type { Addend } from './shards/sparse.ts';

export interface LocalBorrower {
  /** Whether θ_local lacks changes that were postponed. */
  readonly isBehind: boolean;
  /** Keeps changes until the trainer replies. False if θ_local can take them now. */
  postpone(addends: readonly Addend[]): boolean;
  /** Makes θ_local current and safe to change. Throws `EngineError` `disk`, `disk-full`. */
  recall(): void;
}

/** θ_local with all changes, for reading. Throws as `recall`. */
export function currentLocal(head: {
  readonly local: Vector | undefined;
  readonly borrower?: LocalBorrower | undefined;
}): Vector | undefined {
  if (head.borrower?.isBehind) head.borrower.recall();
  return head.local;
}
