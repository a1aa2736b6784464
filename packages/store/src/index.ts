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

export { type HashOptions, importBlob, verifyBlob } from './blob-files.ts';
export { type BlobSource, loadSource, nameSource, sourceOf } from './blob-source.ts';
export { copyLedger } from './copy-ledger.ts';
export { diskOf, folderBytes } from './disk.ts';
export { type Download, receiveBlob } from './download.ts';
export { StoreError } from './errors.ts';
export { hashBytes, identityIn, newKeyText, spareHeading, verifySignature } from './identity.ts';
export { importSources } from './import-sources.ts';
export type { BestState } from './kept-states.ts';
export type { Entries, Settings } from './ledger.ts';
export { type Lock, lockFolder, processUsing, withLock } from './lock.ts';
export { type OpenedBook, openSentBook } from './open-sent-book.ts';
export { checkSurvivesUpdate } from './portable-folder.ts';
export type { Sending, SentLine, SentSum } from './sent-book.ts';
export { requestStop, takeStopRequest } from './stop-request.ts';
export { existingStore, openStore, readStore, type Store } from './store.ts';
