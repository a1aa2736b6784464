/** The round loop's storage, on a peer's simulated disk. A write that a crash interrupts has not happened. */
import type { Cid } from '@murmuration/base';
import type { Download, Storage } from '@murmuration/session';
import type { EffectWatch } from '../judge/effect-watch.ts';
import type { Life } from '../peers/peer.ts';
import type { Snapshot } from './disk.ts';

/** What is behind the round loop's snapshot handles. */
export interface SnapshotHandle extends Snapshot {
  readonly tensors: Cid;
}

/** What is behind its download handles; the transport sets `snapshot`. */
export interface DownloadHandle extends Download {
  snapshot?: Snapshot;
}

/** Blobs of so many heights are kept for those who replay; beyond them a snapshot is shorter. */
const blobsKept = 64;
const blobSweepEvery = 8;
/** States of the newest heights divisible by `snapshotEvery` that are kept. */
const snapshotsMax = 2;

function keepNewest<Key, Value>(kept: Map<Key, Value>, key: Key, value: Value): void {
  kept.set(key, value);
  for (const oldest of kept.keys()) if (kept.size > snapshotsMax) kept.delete(oldest);
}

export function createStorage(life: Life, watch: EffectWatch): Storage {
  const { peer, replica } = life;
  const { disk } = peer;
  return {
    records: () => [...disk.records.values()],
    putRecord(record) {
      disk.records.set(record.key, record);
    },
    forgetRecords(below, prefix) {
      for (const [key, { height }] of disk.records) {
        if (height >= below || key.startsWith('recovery/') !== (prefix !== undefined)) continue;
        disk.records.delete(key);
        watch.forgot(key);
      }
    },
    everyEntry: (fromHeight) => disk.ledger.slice(fromHeight - 1),
    putEntry(entry) {
      watch.storing(entry);
      disk.ledger[entry.height - 1] ??= entry;
      if (entry.height % blobSweepEvery === 0)
        for (const [name, { height }] of disk.blobs)
          if (height < entry.height - blobsKept) disk.blobs.delete(name);
    },
    putState: (height, state) => keepNewest(disk.states, height, state),
    getBlob: (blob) => life.answer(0, () => disk.blobs.get(blob)?.bytes),
    putBlob: (blob, bytes) =>
      life.answer(0, () => void disk.blobs.set(blob, { bytes, height: replica.view.head.height })),
    adoptSnapshot: (snapshot: SnapshotHandle) =>
      life.answer(0, () => keepNewest(disk.snapshots, snapshot.tensors, snapshot)),
    hasSnapshot: (tensors) => life.answer(0, () => disk.snapshots.has(tensors)),
    storedSnapshot: (tensors) => ({ ...disk.snapshots.get(tensors), tensors }),
    downloads: () => [],
    openDownload(tensors) {
      const download: DownloadHandle = {
        finish: () =>
          life.answer(0, () => keepNewest(disk.snapshots, tensors, download.snapshot as Snapshot)),
        close: () => undefined,
      };
      return life.answer(0, () => download);
    },
  };
}
