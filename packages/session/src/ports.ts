/**
 * Everything that the round loop needs from outside. A peer builds these ports from its engine, store and network; the
 * simulator builds them in virtual time. A port that throws or rejects ends the loop, unless noted otherwise.
 */
import type { Cid, PeerId } from '@murmuration/base';
import type { EncodedDelta, ReplicatedParameters } from '@murmuration/delta';
import type { DeltaFile } from '@murmuration/engine';
import type { DownloadProgress, Uplink } from '@murmuration/network';
import type {
  Block,
  DurableRecord,
  Effect,
  Execution,
  LedgerEntry,
  Replica,
  ReplicaEvent,
} from '@murmuration/protocol';
import type { LocalTrainer, TrainProgress } from '@murmuration/training';
import type { Cancellation } from './cancellation.ts';
import type { Clock } from './clock.ts';
import type { DownloadReport } from './fetching/download-meter.ts';
import type { HostPorts, VolunteerPorts } from './pool/ports.ts';
import type { Pending } from './task.ts';

export type EffectOf<Kind extends Effect['kind']> = Extract<Effect, { kind: Kind }>;
type Validate = ReplicatedParameters['validate'];
type Draft = Extract<ReplicaEvent, { kind: 'contributed' }>['draft'];

/** The same methods, which may return any thenable. */
type Port<Methods> = {
  readonly [Name in keyof Methods]: Methods[Name] extends (...values: infer Values) => Promise<infer Result>
    ? (...values: Values) => Pending<Result>
    : never;
};

/** A handle of a copy of θ: a plain object whose other fields only `parameters` and `storage` know. */
export interface Snapshot {
  readonly tensors: Cid;
}

/** A handle of a snapshot being downloaded. Only `storage` and `transport` know how it is filled. */
export interface Download {
  /** Stores the complete download as the snapshot of a height. */
  finish(height: number): Pending<void>;
  /** What has arrived is kept for the next attempt. */
  close(): void;
}

/** The bytes of a blob, or the file that has them. Files come only from a storage with `deltaFiles`. */
export type BlobBody = Uint8Array | DeltaFile;

/** A delta being downloaded to a temporary file, which `close` removes. */
export interface IncomingDelta extends Download {
  /** The complete download, before it is validated. */
  file(): DeltaFile;
  /** Stores it as a blob. */
  keep(): Pending<DeltaFile>;
}

/** `ReplicatedParameters`, with snapshots as handles. A call with a file that is gone rejects with `missing-blob`. */
export interface ParametersPort
  extends Port<Pick<ReplicatedParameters, 'undo' | 'settle' | 'expire' | 'fork' | 'rewind'>> {
  validate(delta: BlobBody, announced: Parameters<Validate>[1]): Pending<Awaited<ReturnType<Validate>>>;
  execute(execution: Execution, blobs: ReadonlyMap<Cid, BlobBody>): Pending<Cid | undefined>;
  apply(
    block: Cid,
    execution: Execution,
    blobs: ReadonlyMap<Cid, BlobBody>,
    own: readonly Cid[],
    carried: boolean,
  ): Pending<void>;
  snapshot(): Pending<Snapshot>;
  install(state: Snapshot & Pick<EffectOf<'install'>, 'block' | 'height' | 'own'>): Pending<void>;
}

/** Up to two calls of `train` are outstanding, and are served in order. Errors are recognized by their `code`. */
export type TrainerPort = Port<LocalTrainer>;

/** Every write is durable when it returns or resolves. */
export interface Storage {
  records(): readonly DurableRecord[];
  putRecord(record: DurableRecord): void;
  forgetRecords(below: number, prefix?: string): void;
  everyEntry(fromHeight: number): Iterable<LedgerEntry>;
  putEntry(entry: LedgerEntry): void;
  putState(height: number, state: Uint8Array): void;
  /** `undefined` if absent or corrupt. */
  getBlob(blob: Cid): Pending<Uint8Array | undefined>;
  putBlob(blob: Cid, bytes: Uint8Array): Pending<void>;
  /** For deltas of several chunks. Absent: they pass through memory. */
  readonly deltaFiles?: {
    /** `undefined` if absent or corrupt. A file above `bytesMax` is not checked. */
    find(blob: Cid, bytesMax: number): Pending<DeltaFile | undefined>;
    receive(blob: Cid): IncomingDelta;
  };
  /** Keeps the deltas of a block until a later snapshot. Absent: no blob is ever pruned. */
  retainDeltas?(height: number, blobs: readonly Cid[]): void;
  /** What θ can be rebuilt from without other peers: the newest snapshot, and the deltas up to `height`. */
  replayable?(): {
    readonly height: number;
    readonly snapshot: (Snapshot & { readonly height: number }) | undefined;
  };
  /** Keeps and serves what `parameters.snapshot` returned. */
  adoptSnapshot(snapshot: Snapshot): Pending<void>;
  /** Whether an intact copy is stored. */
  hasSnapshot(tensors: Cid): Pending<boolean>;
  /** The handle of a stored snapshot, for `parameters.install`. */
  storedSnapshot(tensors: Cid): Snapshot;
  /** Unfinished downloads, with the bytes that have arrived. */
  downloads(): readonly { readonly cid: Cid; readonly bytes: number }[];
  openDownload(tensors: Cid): Pending<Download>;
}

export interface BlobRequest {
  readonly bytesMax: number;
  /** Tried first, before other connected peers. */
  readonly from: readonly PeerId[];
  onProgress?(progress: DownloadProgress): void;
}

export interface EntriesRequest {
  readonly fromHeight: number;
  readonly countMax: number;
  /** Asks for the provisional entries of this recovery. */
  readonly opening?: Cid | undefined;
}

/** A request that fails in the network, or is canceled, resolves with nothing; the loop decides about retries. */
export interface Transport {
  connected(): readonly PeerId[];
  uplink(): Uplink;
  /** False while the link is too slow for gossip: the loop then polls for blocks. Absent: gossip always arrives. */
  isListening?(): boolean;
  /** Best effort. */
  publish(bytes: Uint8Array): void;
  /** The bytes match the CID. */
  fetchBlob(blob: Cid, request: BlobRequest, cancellation: Cancellation): Pending<Uint8Array | undefined>;
  /** Resolves with whether the download is complete and matches the CID. */
  downloadBlob(
    tensors: Cid,
    download: Download,
    request: BlobRequest,
    cancellation: Cancellation,
  ): Pending<boolean>;
  fetchEntries(
    peer: PeerId,
    request: EntriesRequest,
    cancellation: Cancellation,
  ): Pending<readonly LedgerEntry[]>;
}

export interface Ports {
  readonly replica: Replica;
  readonly parameters: ParametersPort;
  readonly trainer: TrainerPort;
  readonly storage: Storage;
  readonly transport: Transport;
  readonly clock: Clock;
  /** In a run with pools. A volunteer's replica is an observer's. */
  readonly pool?: HostPorts | VolunteerPorts | undefined;
}

/** The progress of catching up from a snapshot. */
export type CatchUpEvent =
  | ({ readonly kind: 'downloading'; readonly round: number } & DownloadReport)
  | { readonly kind: 'installed'; readonly round: number; readonly bytes: number };

/** What the owner of a loop adds to a round. */
export interface Hooks {
  /** Called once; the loop has stopped. */
  onFailure(error: unknown): void;
  /** The deltas of the checkpoint are stored; the replica starts next. */
  onRestored?(): void;
  /** The replica has started; training starts next. */
  onStarted?(): void;
  /** Receives every effect; the loop itself does nothing for a `report`. */
  beforeEffect?(effect: Effect): void;
  /** The effect is performed, or queued in the lane. `kill` here prevents the next one. */
  afterEffect?(effect: Effect): void;
  /** All effects of an event are performed. */
  onHandled?(): void;
  /** θ is that of this final block, and stays so until the result resolves. */
  onSettled?(block: Block): Pending<void>;
  onCatchUp?(event: CatchUpEvent): void;
  /** Whether training is paused; a delta that is due is still sent. Call `restChanged` when it changes. */
  rests?(): boolean;
  /** Whether nothing is to be trained or sent, because the run has converged. */
  isIdle?(): boolean;
  /** Without a quorum: how many steps may wait for the next delta, beyond the round's. Call `restChanged` when it changes. */
  offlineStepsMax?(): number | undefined;
  /** This guest's deltas keep expiring, so the loop pauses training for at most this time; `undefined`: it resumes. */
  onBackoff?(pauseMs: number | undefined): void;
  onProgress?(progress: TrainProgress): void;
  /** The privacy budget is used up: the trainer takes no more steps. */
  onBudgetSpent?(refusal?: unknown): void;
  /** The privacy claim of a delta. A delta whose claim the run does not accept is expired instead of announced. */
  claimOf?(delta: EncodedDelta): Draft['claim'];
  /** The delta is stored, and is announced next with the testimony that this returns. */
  onAnnounce?(delta: EncodedDelta): Draft['testimony'];
}
