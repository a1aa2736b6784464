/**
 * Where a ledger that is to be audited comes from: the folder of a peer (which may be running), or other peers of its
 * run.
 */
import { type Cid, decodeRunConfig, encodeCbor, genesisHeightOf, type RunConfig } from '@murmuration/base';
import type { LedgerEntry } from '@murmuration/protocol';
import { type Entries, openStore } from '@murmuration/store';
import { PeerError } from '../errors.ts';
import { earlierEntries, earlierStart } from './earlier-ledger.ts';
import { startBefore } from './ledger-base.ts';
import { LedgerIndex } from './ledger-index.ts';
import { type StoredRun, storedChain } from './stored-chain.ts';
import { storedSuccessions } from './stored-successions.ts';

/** A ledger, and the blobs that are kept with it. */
export interface LedgerSource {
  readonly run: RunConfig;
  readonly runId: Cid;
  /** The initial ledger state, if the ledger begins at a trusted block or was pruned. */
  readonly base: Uint8Array | undefined;
  /** The ends of the epochs that lead from genesis to `base`. Absent where `base` is only trusted. */
  readonly epochs?: (() => Iterable<Uint8Array>) | undefined;
  /** Height of the newest block when it was opened, if that is known before it is read. */
  readonly height: number | undefined;
  /** Iterates over all entries from the first block, or from after `base`, skipping missing ones. */
  entries(): AsyncIterable<LedgerEntry>;
  /** Returns a blob verified against its CID; `undefined` if unavailable. */
  blob(cid: Cid, bytesMax: number): Promise<Uint8Array | undefined>;
  /** Of an amended run: the earlier ones, the oldest first, and the unverified notices that link them. They close with it. */
  readonly chain?: { readonly earlier: readonly LedgerSource[]; readonly successions: readonly Uint8Array[] };
  close(): Promise<void>;
}

/** A damaged ledger may lack blocks: what follows them is read all the same. */
async function* entriesAbove(
  store: Pick<Entries, 'everyEntry' | 'firstHeight' | 'lastHeight'>,
  base: number,
): AsyncGenerator<LedgerEntry> {
  const last = store.lastHeight() ?? 0;
  for (let height = Math.max(base + 1, store.firstHeight() ?? 1); height <= last; height++)
    for (const entry of store.everyEntry(height)) {
      yield entry;
      height = entry.height;
    }
}

function earlierLedger(stored: StoredRun, heightMax: number): LedgerSource {
  const { run, runId, store, end } = stored;
  const { base, height } = earlierStart(stored, heightMax);
  return {
    run,
    runId,
    base,
    height: end,
    async *entries() {
      yield* earlierEntries(stored, height);
    },
    blob: (cid) => store.getBlob(cid),
    close: async () => undefined,
  };
}

/**
 * Opens a data directory's ledger read-only. The peer may be running. Throws `PeerError` `no-run`, and store errors.
 */
export const openStoredLedger = (directory: string): Promise<LedgerSource> =>
  openLedgerNear(directory, () => 0);

/** The same, beginning as late as it can up to a height, which may depend on the newest. `atMark`: with `epochs`. */
export async function openLedgerNear(
  directory: string,
  heightMax: (newest: number) => number,
  atMark = false,
): Promise<LedgerSource> {
  const store = openStore({ directory, readOnly: true });
  try {
    const { runId } = store;
    const settings = runId && (await store.getBlob(runId));
    if (!runId || !settings)
      throw new PeerError(
        `${directory} does not belong to a run yet. Join a run with its link, or create one. For a model with parts, use \`murmur part list\`.`,
        {
          code: 'no-run',
          directory,
        },
      );
    const run = decodeRunConfig(settings);
    const named = { run, runId };
    const index = new LedgerIndex(store, runId);
    const marks = index.read().marks.filter(({ steps }) => steps !== null);
    const newest = store.lastHeight() ?? 0;
    const wanted = Math.min(newest, heightMax(newest));
    const marked = marks.findLast(({ height }) => height <= wanted)?.height ?? 0;
    const { base, height: below } = startBefore(store, named, atMark ? marked : wanted);
    const mark = marks.find(({ height }) => height === below);
    return {
      run,
      runId,
      base,
      epochs: mark && (() => index.stepsTo(mark)),
      height: store.lastHeight(),
      entries: () => entriesAbove(store, below),
      blob: (cid) => store.getBlob(cid),
      close: async () => store.close(),
      ...(run.follows && {
        chain: {
          earlier: storedChain(store)
            .filter(({ first }) => first < genesisHeightOf(run))
            .map((stored) => earlierLedger(stored, wanted)),
          successions: storedSuccessions(store).map((succession) => encodeCbor(succession)),
        },
      }),
    };
  } catch (error) {
    store.close();
    throw error;
  }
}
