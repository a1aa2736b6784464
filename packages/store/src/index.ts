/**
 * What a peer keeps of one run, in one folder: `key` (0600), `ledger.sqlite`, `blobs/`, `snapshots/`, `mark`,
 * `best-<round>`, `evaluated-<round>`. Writes are atomic and durable when the call returns. One process at a time writes;
 * others may look, read-only. Every method throws (or rejects with) `StoreError`: `disk-full`, `corrupt`, `read-only`,
 * `closed`, `io` and those named there.
 *
 * @example
 * const store = openStore({ directory: 'my-run' });
 * store.putRecord({ key: 'vote/0/3', height: 2, bytes });
 */
export type { BestRound, BestState, BestStates } from './best-state.ts';
export { type HashOptions, hashFile, type ImportInit, importBlob, verifyBlob } from './blob-files.ts';
export { type BlobSource, loadSource, nameSource, sourceOf } from './blob-source.ts';
export type { Blobs, StoredBlob } from './blobs.ts';
export { type CopyLedgerInit, copyLedger, type LedgerFile } from './copy-ledger.ts';
export { type Disk, diskOf, folderBytes } from './disk.ts';
export { type Download, type Downloads, receiveBlob } from './download.ts';
export { StoreError, type StoreErrorCode } from './errors.ts';
export type { EvaluatedStates } from './evaluated-states.ts';
export {
  hashBytes,
  type Identity,
  identityIn,
  newKeyText,
  spareHeading,
  verifySignature,
} from './identity.ts';
export { type ImportedSource, importSources } from './import-sources.ts';
export type { Entries, Ledger, Metrics, Records, Settings, StoredEntry, StoredRecord } from './ledger.ts';
export { type Lock, lockFolder, processUsing, withLock } from './lock.ts';
export { type OpenedBook, openSentBook } from './open-sent-book.ts';
export type { Sending, SentBook, SentLine, SentSum } from './sent-book.ts';
export { openStore, type Store, type StoreInit } from './store.ts';
export type { VoteKey } from './vote-key.ts';
