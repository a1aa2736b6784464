import type { Cid } from '@murmuration/base';
import type { AggregationInput } from '@murmuration/protocol';
import type { Cancellation } from '../cancellation.ts';
import type { Clock } from '../clock.ts';
import type { Storage, Transport } from '../ports.ts';
import { Deferred, type Pending, type Runner, type Task, wait } from '../task.ts';
import { fetchUntilServed } from './fetch-until-served.ts';

interface LoadComponents {
  readonly storage: Pick<Storage, 'getBlob' | 'putBlob'>;
  readonly transport: Pick<Transport, 'fetchBlob'>;
  readonly clock: Clock;
  readonly runner: Runner;
}

function* loadDelta(
  { blob, blobBytes, author }: AggregationInput,
  { storage, transport, clock }: LoadComponents,
  cancellation: Cancellation,
): Task<Uint8Array | undefined> {
  const stored = yield* wait(storage.getBlob(blob));
  if (stored) return stored;
  const ask = () => transport.fetchBlob(blob, { bytesMax: blobBytes, from: [author] }, cancellation);
  const bytes = yield* fetchUntilServed(ask, clock, cancellation);
  if (bytes) yield storage.putBlob(blob, bytes);
  return bytes;
}

/**
 * The bytes of a block's deltas, loaded concurrently; one that is missing or corrupted on disk is pulled again.
 * `undefined` when canceled before all have arrived.
 */
export function loadDeltas(
  inputs: readonly AggregationInput[],
  components: LoadComponents,
  cancellation: Cancellation,
): Pending<ReadonlyMap<Cid, Uint8Array> | undefined> {
  const result = new Deferred<ReadonlyMap<Cid, Uint8Array> | undefined>();
  const blobs = new Map<Cid, Uint8Array>();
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
