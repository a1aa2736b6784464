/** The round loop's storage and transport in a real peer. */
import { assert } from '@murmuration/base';
import type { Network } from '@murmuration/network';
import type { Storage, Transport } from '@murmuration/session';
import { type Download, type Store, verifyBlob } from '@murmuration/store';
import { attempt } from '../connecting/attempt.ts';
import { deltaFilesOf } from './delta-files.ts';

/** A snapshot's handle contains the path of its file, which the engine reads. */
export const storageOf = (store: Store): Storage => ({
  records: store.records,
  putRecord: store.putRecord,
  forgetRecords: store.forgetRecords,
  everyEntry: store.everyEntry,
  putEntry: store.putEntry,
  putState: store.putState,
  getBlob: store.getBlob,
  putBlob: store.putBlob,
  deltaFiles: deltaFilesOf(store),
  retainDeltas: (height, blobs) => store.retainDeltas(height, blobs),
  replayable: () => ({ height: store.retained().height, snapshot: store.newestSnapshot() }),
  adoptSnapshot: store.adoptSnapshot,
  downloads: store.downloads,
  openDownload: store.openDownload,
  hasSnapshot: (tensors) => verifyBlob(store, tensors),
  storedSnapshot(tensors) {
    const path = store.blobPath(tensors);
    assert(path, 'a stored state has a file');
    return { tensors, path };
  },
});

export const transportOf = (network: Network): Transport => ({
  connected: () => network.connected(),
  uplink: () => network.uplink(),
  isListening: () => network.isListening(),
  publish: (bytes) => void network.publish(bytes).catch(() => undefined),
  fetchBlob: (blob, request, cancellation) =>
    attempt(cancellation, (signal) => network.fetchBlob(blob, { ...request, signal })),
  downloadBlob: (tensors, download: Download, request, cancellation) =>
    attempt(cancellation, (signal) =>
      network.downloadBlob(tensors, download, { ...request, signal }).then(() => true),
    ).then(Boolean),
  fetchEntries: (peer, { fromHeight, ...request }, cancellation) =>
    attempt(cancellation, (signal) =>
      network.fetchEntries(peer, fromHeight, { ...request, signal, soon: true }),
    ).then(
      (entries) => entries ?? [],
      () => [],
    ),
});
