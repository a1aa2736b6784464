import { type Cid, EngineError, FactError } from '@murmuration/base';
import { revertUpdate } from '@murmuration/delta';
import type { Blobs, DeltaReader } from './delta-reader.ts';
import { type Head, withParametersAfter } from './parameters.ts';
import type { ExecutionInput } from './replicated-parameters.ts';
import { gather, type SparseVector } from './vectors/sparse-vector.ts';

/** A head's range of θ after an execution: its name, and its values where they differ from the parent's. */
export interface ExecutionResult {
  readonly tensors: Cid;
  readonly after: SparseVector;
}

/** What a block makes of θ, which stays unchanged. Throws `EngineError` `unknown-parent`, `missing-blob`, `bad-blob`. */
export function executeBlock(
  head: Head,
  reader: DeltaReader,
  execution: ExecutionInput,
  blobs: Blobs,
): ExecutionResult {
  try {
    return withParametersAfter(head, execution.parent, (theta) => {
      const { tensors, undo } = reader.step(theta, head.range, execution, blobs);
      try {
        return { tensors, after: gather(theta, undo.indices) };
      } finally {
        revertUpdate(theta, undo);
      }
    });
  } catch (error) {
    if (error instanceof EngineError || !(error instanceof FactError)) throw error;
    throw new EngineError(
      `Cannot apply the block at height ${execution.height}: ${error.message}`,
      { code: 'bad-blob', height: execution.height },
      { cause: error },
    );
  }
}
