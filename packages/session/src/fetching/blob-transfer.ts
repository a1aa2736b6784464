/**
 * How one blob gets into the storage. A delta of several chunks goes straight to a file, if the storage has files, and
 * the engine reads it from there: this process never holds it. All other blobs pass through memory.
 */
import { type Cid, hasManifest } from '@murmuration/base';
import type { Cancellation } from '../cancellation.ts';
import type { BlobBody, BlobRequest, IncomingDelta, Storage, Transport } from '../ports.ts';
import { type Task, wait } from '../task.ts';

export interface TransferComponents {
  readonly storage: Pick<Storage, 'getBlob' | 'putBlob' | 'deltaFiles'>;
  readonly transport: Pick<Transport, 'fetchBlob'> & Partial<Pick<Transport, 'downloadBlob'>>;
}

/** Whether the engine did not find the file of a delta: it was pruned while the call waited. */
export const isMissingBlob = (error: unknown): boolean =>
  (error as { readonly code?: unknown } | undefined)?.code === 'missing-blob';

export class BlobTransfer {
  readonly #blob: Cid;
  readonly #request: BlobRequest;
  readonly #components: TransferComponents;
  readonly #files: Storage['deltaFiles'];
  #incoming: IncomingDelta | undefined;

  constructor(blob: Cid, request: BlobRequest, components: TransferComponents) {
    this.#blob = blob;
    this.#request = request;
    this.#components = components;
    this.#files = hasManifest(blob) ? components.storage.deltaFiles : undefined;
  }

  /** The stored copy; `undefined` if absent or corrupt. */
  *stored(): Task<BlobBody | undefined> {
    if (this.#files) return yield* wait(this.#files.find(this.#blob, this.#request.bytesMax));
    return yield* wait(this.#components.storage.getBlob(this.#blob));
  }

  /** Asks each source once. A file keeps what has arrived for the next attempt. */
  *attempt(cancellation: Cancellation): Task<BlobBody | undefined> {
    const { transport } = this.#components;
    if (!this.#files || !transport.downloadBlob)
      return yield* wait(transport.fetchBlob(this.#blob, this.#request, cancellation));
    this.#incoming ??= this.#files.receive(this.#blob);
    const isComplete = yield* wait(
      transport.downloadBlob(this.#blob, this.#incoming, this.#request, cancellation),
    );
    return isComplete ? this.#incoming.file() : undefined;
  }

  /** Stores what `attempt` returned, and returns it as stored. */
  *keep(body: BlobBody): Task<BlobBody> {
    if (body instanceof Uint8Array) {
      yield this.#components.storage.putBlob(this.#blob, body);
      return body;
    }
    return yield* wait((this.#incoming as IncomingDelta).keep());
  }

  /** Removes a file that was not kept. */
  close(): void {
    this.#incoming?.close();
  }
}
