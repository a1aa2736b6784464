import type { Cid } from '@murmuration/base';
import type { AggregationInput } from '@murmuration/protocol';
import type { Cancellation } from '../cancellation.ts';
import type { Clock } from '../clock.ts';
import type { BlobBody } from '../ports.ts';
import { Deferred, type Pending, type Runner, type Task } from '../task.ts';
import { BlobTransfer, type TransferComponents } from './blob-transfer.ts';
import { fetchUntilServed } from './fetch-until-served.ts';

interface LoadComponents extends TransferComponents {
  readonly clock: Clock;
  readonly runner: Runner;
}

function* loadDelta(
  { blob, blobBytes, author }: AggregationInput,
  components: LoadComponents,
  cancellation: Cancellation,
): Task<BlobBody | undefined> {
  const { clock, runner } = components;
  const transfer = new BlobTransfer(blob, { bytesMax: blobBytes, from: [author] }, components);
  try {
    const stored = yield* transfer.stored();
    if (stored) return stored;
    const body = yield* fetchUntilServed(
      () => runner.run(transfer.attempt(cancellation)),
      clock,
      cancellation,
    );
    return body && (yield* transfer.keep(body));
  } finally {
    transfer.close();
  }
}

/**
 * A block's deltas, loaded concurrently; one that is missing or corrupted on disk is pulled again.
 * `undefined` when canceled before all have arrived.
 */
export function loadDeltas(
  inputs: readonly AggregationInput[],
  components: LoadComponents,
  cancellation: Cancellation,
): Pending<ReadonlyMap<Cid, BlobBody> | undefined> {
  const result = new Deferred<ReadonlyMap<Cid, BlobBody> | undefined>();
  const blobs = new Map<Cid, BlobBody>();
  let missing = inputs.length;
  if (missing === 0) result.resolve(blobs);
  for (const input of inputs)
    components.runner.run(loadDelta(input, components, cancellation)).then(
      (bytes) => {
        if (!bytes) return result.resolve(undefined);
        blobs.set(input.blob, bytes);
        if (--missing === 0) result.resolve(blobs);
      },
      (error) => result.reject(error),
    );
  return result;
}
