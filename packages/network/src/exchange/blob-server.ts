/** Serves chunks and manifests by their CIDs, one lookup per request, within each peer's byte budget. */
import { blobChunkBytes, type Cid } from '@murmuration/base';
import { backlogRequestsMax, lookupBytes } from '../defaults.ts';
import { createLog, shortName } from '../log.ts';
import type { RequestProtocol, ServeComponents } from '../streams/serve.ts';
import type { ServedTransfer } from '../streams/uplink.ts';
import { waitAtMost } from '../wait-at-most.ts';
import { decodeRequest, encodeAnswer, requestBytes } from './blob-wire.ts';

const log = createLog('network:blobs');

/**
 * A blob, manifest or chunk that can be served piecewise. The name of a blob of several chunks is the name of its
 * manifest, so that is what `openBlob` gives for it; each chunk has its own name.
 */
export interface ServedBlob {
  readonly size: number;
  read(offset: number, length: number): Promise<Uint8Array>;
}

/** Where blobs are that others may pull. */
export interface BlobSource {
  openBlob(cid: Cid): Promise<ServedBlob | undefined>;
}

/** The answering side of `/murmuration/blob/1`. Whatever goes wrong in the lookup is answered as "not here". */
export function createBlobProtocol(
  blobs: BlobSource,
  { conduct, signal }: ServeComponents,
  onServed: (transfer: ServedTransfer) => void,
): RequestProtocol {
  const read = async (cid: Cid): Promise<Uint8Array | undefined> => {
    try {
      const served = await blobs.openBlob(cid);
      return served && served.size <= blobChunkBytes ? await served.read(0, served.size) : undefined;
    } catch {
      return undefined;
    }
  };
  return {
    requestBytesMax: requestBytes,
    backlogBytesMax: backlogRequestsMax * (requestBytes + 1),
    onServed,
    async respond(peer, request) {
      const wanted = decodeRequest(request);
      const chunk = await read(wanted);
      log(
        () =>
          `${shortName(peer)} requests ${shortName(wanted)}: ${chunk ? `${chunk.length} bytes` : 'not found'}`,
      );
      const waitMs = conduct.spend(peer, chunk ? chunk.length : lookupBytes);
      await waitAtMost(waitMs, signal);
      return encodeAnswer(chunk);
    },
  };
}
