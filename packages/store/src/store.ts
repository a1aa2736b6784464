import { existsSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { type Cid, storeFormat } from '@murmuration/base';
import { makeFolder, whenFree, whenFreeSync } from '@murmuration/system';
import { type Blobs, createBlobs } from './blobs.ts';
import { type Database, openDatabase } from './database.ts';
import { blobBytesMax, metricRoundsWhole } from './defaults.ts';
import { type Downloads, openDownload, openDownloads } from './download.ts';
import { requireWritable, StoreError, storeErrorOf } from './errors.ts';
import { factOf, putFact } from './facts.ts';
import type { History } from './history.ts';
import { createKeyFile, type Identity, readIdentity } from './identity.ts';
import { type BestStates, createKeptStates, type EvaluatedStates } from './kept-states.ts';
import { createLedger, type Ledger } from './ledger.ts';
import { checkHeader } from './ledger-format.ts';
import { lockFolder } from './lock.ts';
import { isCopy, markFolder, markLost } from './mark.ts';
import { checkSurvivesUpdate } from './portable-folder.ts';
import { createRetaining, type Retaining } from './retention.ts';
import { readRunSecret, writeRunSecret } from './run-secret.ts';
import { createSentBook, type SentBook } from './sent-book.ts';
import { createVoteKey, readVoteKey, type VoteKey } from './vote-key.ts';

/** Which folder, of which run, and how much of it is kept. */
export interface StoreInit {
  readonly directory: string;
  /** Binds a new folder to this run, refuses one that belongs to another; unset: whatever run the folder has. */
  readonly runId?: Cid;
  /**
   * Blobs beyond this many bytes are pruned, oldest first; pinned, recent ones and snapshots stay. `Infinity` keeps
   * all, and every metric.
   */
  readonly blobBytesMax?: number;
  /**
   * Looks into a folder, also while its peer runs: takes no lock, creates nothing, refuses every change with
   * `read-only`.
   */
  readonly readOnly?: boolean;
}

/** A peer's open data directory: keys, ledger, blobs, metrics and egress log. */
export interface Store
  extends Disposable,
    Ledger,
    Blobs,
    History,
    Downloads,
    BestStates,
    EvaluatedStates,
    SentBook,
    Retaining {
  readonly directory: string;
  readonly identity: Identity;
  /** A closed run's pre-shared key; `undefined` for an open run. */
  readonly runSecret: Uint8Array | undefined;
  /** Stores a closed run's 32-byte secret; durable on return. */
  putRunSecret(secret: Uint8Array): void;
  readonly voteKey: VoteKey;
  /**
   * Whether the folder may be a copy, or put back from a backup, so that votes may be missing in it: before another
   * vote is cast the key must be renewed. Stays true until then, also when the folder is opened again.
   */
  readonly isRestored: boolean;
  /** Creates and returns a new vote key, which supersedes the old key's signatures; durable on return. */
  renewVoteKey(): VoteKey;
  /** What a bounded retention keeps: so many blobs, and all metrics of so many rounds. */
  bounds(): { readonly blobs: number; readonly metricRounds: number };
  /** Whether the directory has an earlier format, and so may lack records that a peer's first start adds. */
  isOutdated(): boolean;
  /** From then on, earlier versions refuse the directory. */
  raiseFormat(): void;
  /** Merges the write-ahead log into the ledger and releases the lock, as `using` does. Idempotent. */
  close(): void;
}

/**
 * Opens a peer's folder; makes it, with a new key, if it is not there (unless `readOnly`). Throws `StoreError`:
 * `locked`, `other-run`, `other-peer`, `missing`, `bad-key`, `key-permissions`, `corrupt`, `unknown-version`,
 * `no-access`, `disk-full`, `in-program-folder`.
 */
export function openStore(init: StoreInit): Store {
  return whenFreeSync(() => openOnce(init));
}

function openOnce(init: StoreInit): Store {
  const { directory, readOnly = false } = init;
  if (!readOnly) openFolder(directory);
  checkHeader(join(directory, 'ledger.sqlite'));
  const lock = readOnly ? undefined : lockFolder(directory);
  let database: Database | undefined;
  try {
    database = openDatabase(join(directory, 'ledger.sqlite'), readOnly);
    return storeOf(init, database, () => lock?.release());
  } catch (error) {
    database?.close();
    lock?.release();
    throw error;
  }
}

function storeOf(init: StoreInit, database: Database, release: () => void): Store {
  const { directory, readOnly = false } = init;
  const hasLostLedger = isKeyAlone(directory, database);
  if (hasLostLedger && !readOnly) markLost(database);
  const identity = identityOf(directory, database, readOnly);
  const retaining = createRetaining(database, init.blobBytesMax === Number.POSITIVE_INFINITY);
  const isBounded = (): boolean => retaining.retention() === 'bounded';
  const ledger = createLedger(database, directory, isBounded);
  const mayBind = !readOnly || ledger.runId !== undefined;
  if (init.runId !== undefined && mayBind) ledger.bindRun(init.runId);
  let isRestored = hasLostLedger || isCopy(directory, database);
  const { countMax, ...blobs } = createBlobs(
    {
      directory,
      readOnly,
      isCopy: isRestored,
      blobBytesMax: init.blobBytesMax ?? blobBytesMax,
      isBounded,
    },
    database,
  );
  let voteKey = readVoteKey(directory, database, identity);
  if (!readOnly && !isRestored) markFolder(directory, database);
  // Only the writer changes it, so a running peer need not read a file that another program may hold.
  let ownSecret: Uint8Array | undefined;
  let isOpen = true;
  function close(): void {
    if (!isOpen) return;
    isOpen = false;
    database.close();
    release();
  }
  return {
    ...ledger,
    ...blobs,
    ...retaining,
    bounds: () => ({ blobs: countMax(), metricRounds: metricRoundsWhole }),
    ...createSentBook(database, { now: () => Date.now() }),
    ...createKeptStates(init, ledger),
    downloads: () => openDownloads(directory),
    openDownload: async (cid) => await whenFree(() => openDownload(directory, cid, blobs.adoptSnapshot)),
    directory,
    identity,
    get runId() {
      return ledger.runId;
    },
    get voteKey() {
      return voteKey;
    },
    get isRestored() {
      return isRestored;
    },
    get runSecret() {
      if (readOnly) return readRunSecret(directory);
      ownSecret ??= readRunSecret(directory);
      return ownSecret?.slice();
    },
    putRunSecret(secret) {
      requireWritable(init);
      ownSecret = undefined;
      writeRunSecret(directory, secret);
      ownSecret = readRunSecret(directory);
    },
    renewVoteKey() {
      requireWritable(init);
      createVoteKey(directory, database);
      markFolder(directory, database);
      isRestored = false;
      voteKey = readVoteKey(directory, database, identity);
      return voteKey;
    },
    isOutdated: () => database.row('PRAGMA user_version')?.user_version !== storeFormat,
    raiseFormat: () => database.run(`PRAGMA user_version = ${storeFormat}`),
    close,
    [Symbol.dispose]: close,
  };
}

/** Whether a key lies in a folder whose ledger is new: what it has signed was in another one. */
const isKeyAlone = (directory: string, database: Database): boolean =>
  factOf(database, 'peer') === undefined &&
  statSync(join(directory, 'key'), { throwIfNoEntry: false }) !== undefined;

/** Reads the key, or makes one for a new folder. A ledger holds the votes of one key only: another key is refused. */
function identityOf(directory: string, database: Database, readOnly: boolean): Identity {
  const path = join(directory, 'key');
  const owner = factOf(database, 'peer');
  const isNew = owner === undefined && !statSync(path, { throwIfNoEntry: false });
  if (isNew && !readOnly) createKeyFile(path);
  const identity = readIdentity(path);
  if (owner === undefined && !readOnly) putFact(database, 'peer', identity.peer);
  if (owner !== undefined && owner !== identity.peer)
    throw new StoreError(
      `${path} is the key of ${identity.peer}, but this data directory belongs to ${owner}. ` +
        'Restore the original key file.',
      {
        code: 'other-peer',
        directory,
        expected: owner,
        found: identity.peer,
      },
    );
  return identity;
}

function openFolder(directory: string): void {
  checkSurvivesUpdate(directory);
  try {
    makeFolder(directory, 0o700);
  } catch (error) {
    if (existsSync(directory) && statSync(directory).isFile())
      throw new StoreError(`Cannot use ${directory} as a data directory: it is a file.`, {
        code: 'io',
        path: directory,
      });
    throw storeErrorOf(error, directory);
  }
}

/** Opens a data directory read-only until `read` has returned, or its promise has settled. Throws as `openStore`. */
export function readStore<Result>(directory: string, read: (store: Store) => Result): Result {
  const store = openStore({ directory, readOnly: true });
  let result: Result | undefined;
  try {
    result = read(store);
    return result instanceof Promise ? (result.finally(() => store.close()) as Result) : result;
  } finally {
    if (!(result instanceof Promise)) store.close();
  }
}

/** Opens a data directory read-only; `undefined` if it has no ledger. Throws as `openStore`. */
export function existingStore(directory: string, runId?: Cid): Store | undefined {
  try {
    return openStore({ directory, readOnly: true, ...(runId && { runId }) });
  } catch (error) {
    if (error instanceof StoreError && error.code === 'missing') return undefined;
    throw error;
  }
}
