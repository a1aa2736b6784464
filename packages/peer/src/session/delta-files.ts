import type { Cid } from '@murmuration/base';
import type { DeltaFile } from '@murmuration/engine';
import type { Storage } from '@murmuration/session';
import { receiveBlob, type Store, verifyBlob } from '@murmuration/store';

const fileOf = (blob: Cid, path: string, length: number): DeltaFile => ({
  kind: 'delta-file',
  blob,
  path,
  length,
});

/** The round loop's deltas of several chunks, as files of the store. */
export const deltaFilesOf = (store: Store): NonNullable<Storage['deltaFiles']> => ({
  async find(blob, bytesMax) {
    const path = store.blobPath(blob);
    const size = store.wholeOf(blob)?.size;
    if (path === undefined || size === undefined) return undefined;
    // Whoever announces the name of a state as a delta must not make us hash it.
    return size > bytesMax || (await verifyBlob(store, blob)) ? fileOf(blob, path, size) : undefined;
  },
  receive(blob) {
    const download = receiveBlob(store, blob);
    return Object.assign(download, {
      file: () => fileOf(blob, download.path, download.bytesHere),
      async keep() {
        await download.finish(0);
        return fileOf(blob, store.blobPath(blob) ?? download.path, download.bytesHere);
      },
    });
  },
});
