/** What of a peer survives the end of its process. */

import type { Cid } from '@murmuration/base';
import type { EncodedDelta } from '@murmuration/delta';
import type { Amendment, BlockId, DurableRecord, LedgerEntry, Succession } from '@murmuration/protocol';
import type { OwnAmendment } from '@murmuration/session';
import type { Checkpoint } from '../training/checkpoint.ts';

export interface Snapshot {
  readonly block: BlockId;
  readonly height: number;
  readonly values: Float32Array;
}

export interface Disk {
  readonly records: Map<string, DurableRecord>;
  readonly ledger: LedgerEntry[];
  /** Bytes by name, and the height at which they were stored. */
  readonly blobs: Map<Cid, { readonly bytes: Uint8Array; readonly height: number }>;
  readonly snapshots: Map<Cid, Snapshot>;
  /** Ledger states of the same heights. */
  readonly states: Map<number, Uint8Array>;
  /** Where the ledger begins, if not at genesis: entries up to that height are not here. */
  base: { readonly height: number; readonly bytes: Uint8Array } | undefined;
  /** The successions that it serves, of all runs of the chain. */
  successions: readonly Succession[];
  /** What its operator has approved in this run, and whether it has signed a succession for that. */
  approved?: { readonly amendment: Amendment; readonly isSigned: boolean };
  amendment?: Omit<OwnAmendment, 'run' | 'approved'>;
  /** A host's totals, or a volunteer's receipts. */
  pool?: Uint8Array;
  /** Of the trainer; often older than the ledger. */
  checkpoint: Checkpoint;
  /** Written with the checkpoint: the step counters, and the newest own deltas. */
  progress: {
    readonly step: number;
    readonly stepsSinceEncode: number;
    readonly deltas: readonly EncodedDelta[];
  };
}

export const createDisk = (checkpoint: Checkpoint): Disk => ({
  records: new Map(),
  ledger: [],
  blobs: new Map(),
  snapshots: new Map(),
  states: new Map(),
  base: undefined,
  successions: [],
  checkpoint,
  progress: { step: 0, stepsSinceEncode: 0, deltas: [] },
});

/** A backup, or what is put back of one. */
export const copyDisk = ({ records, ledger, blobs, snapshots, states, ...rest }: Disk): Disk => ({
  ...rest,
  records: new Map(records),
  ledger: [...ledger],
  blobs: new Map(blobs),
  snapshots: new Map(snapshots),
  states: new Map(states),
});
