import { EngineError } from '@murmuration/base';
import { deltaRules, execute, probeIn, readDelta, statisticsIn } from '@murmuration/delta';
import type { AggregationInput, Block } from '@murmuration/protocol';
import type { Store } from '@murmuration/store';
import { readNamed } from '@murmuration/system';
import type { StoredRun } from '../ledger/stored-chain.ts';

function intactBlob(store: Store, { blob, blobBytes }: AggregationInput): Uint8Array | undefined {
  const path = store.blobPath(blob);
  try {
    return path === undefined ? undefined : readNamed(path, blobBytes, blob);
  } catch (error) {
    if (error instanceof EngineError) return undefined;
    throw error;
  }
}

/** Only the last state is compared with the ledger, and hashing θ is most of a round's work. */
const noHash = (): Uint8Array => new Uint8Array(32);

/** Applies a block's stored deltas in place. False if one is missing or damaged. */
export function applyStored(
  { run, runId, store }: Pick<StoredRun, 'run' | 'runId' | 'store'>,
  { execution }: Block,
  parameters: Float32Array,
): boolean {
  const rules = deltaRules(run, runId);
  const decoded = execution.inputs.flatMap((input) => {
    const bytes = intactBlob(store, input);
    return bytes ? [readDelta(bytes, rules, input)] : [];
  });
  if (decoded.length < execution.inputs.length) return false;
  const deltas = decoded.map(({ delta }) => delta);
  const statistics = statisticsIn(decoded, rules);
  if (deltas.length > 0)
    execute(parameters, execution, deltas, {
      ...rules,
      statistics,
      probe: probeIn(decoded, run),
      hash: noHash,
    });
  return true;
}
