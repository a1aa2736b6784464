/** The block header: what is proposed, voted on, certified and hashed into a chain. */
import {
  type Cid,
  cidOfDigest,
  decodeCbor,
  digestOfCid,
  encodeCbor,
  type PeerId,
  sha256,
} from '@murmuration/base';
import type { BlockId } from '../block.ts';
import { changesBytesMax, changesMax, listBytesMax } from '../defaults.ts';
import {
  bytesListField,
  cidField,
  digestField,
  integerField,
  peerField,
  positiveField,
  reading,
  readMap,
} from './fields.ts';

export interface Header {
  readonly run: Uint8Array;
  readonly epoch: number;
  readonly view: number;
  readonly height: number;
  readonly parent: BlockId;
  readonly proposer: PeerId;
  /** CID (raw) of the contribution list's bytes. */
  readonly list: Cid;
  /** Length of those bytes. */
  readonly listBytes: number;
  /** Name of θ after the block. */
  readonly tensors: Cid;
  /** Merkle root of `tensors` and of the ledger state after the block. */
  readonly root: Uint8Array;
  /** Bytes of the roster's changes, each of another peer; with any the block ends the epoch. */
  readonly changes: readonly Uint8Array[];
}

/** A header without changes has about 500 bytes. */
export const headerBytesMax: number = 1_000 + changesBytesMax;

export const encodeHeader = (header: Header): Uint8Array => encodeCbor({ ...header });

/** Throws `ProtocolError` `bad-header`. */
export const decodeHeader = (bytes: Uint8Array): Header =>
  reading('block header', 'bad-header', () =>
    readMap(decodeCbor(bytes), 'header', {
      run: digestField,
      epoch: integerField,
      view: integerField,
      height: positiveField,
      parent: cidField,
      proposer: peerField,
      list: cidField,
      listBytes: (fields, key) => integerField(fields, key, 1, listBytesMax),
      tensors: cidField,
      root: digestField,
      changes: (fields, key) => bytesListField(fields, key, changesMax),
    }),
  );

/** The name of the block before the first one: what the first deltas of a run start from. */
export const genesisBlockId = (runId: Cid): BlockId =>
  cidOfDigest(sha256(encodeCbor({ genesis: digestOfCid(runId) })), 'dag-cbor');
