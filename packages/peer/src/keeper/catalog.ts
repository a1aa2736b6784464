/**
 * The offers and weights of a model's parts that a data directory has. They lie in a store of their own, in its folder
 * `parts`, which several processes use at once: each reads it all the time, and takes the lock for a change.
 */

import { join, resolve } from 'node:path';
import { type Cid, decodeRunConfig, encodeRunConfig, nameBlob, type PeerId } from '@murmuration/base';
import { type AskedPrivacy, checkOffer, type Offer, partsMax, type Trunk } from '@murmuration/protocol';
import {
  existingStore,
  hashBytes,
  openStore,
  type Store,
  StoreError,
  verifySignature,
} from '@murmuration/store';
import { removeFile, whenFree } from '@murmuration/system';
import { toString as textOf } from 'uint8arrays/to-string';
import { getJson, putJson } from '../json-settings.ts';
import { catalogFolder, lockPatienceMs, lockRetryMs } from './defaults.ts';
import { PartsError } from './errors.ts';

/** A certified state of a part. */
export interface PartState {
  readonly round: number;
  readonly block: Cid;
  readonly tensors: Cid;
  /** Hex. */
  readonly stateRoot: string;
  /** Certified tokens, and the members of the part's run. */
  readonly tokens: number;
  readonly members: number;
  /** On the founder's validation split, as the founder reports it. */
  readonly bitsPerByte?: number;
  /** What the part's run requires of its peers. */
  readonly privacy?: AskedPrivacy;
}

/** The newest offer of a part. */
export interface ListedPart {
  readonly runId: Cid;
  readonly name: string;
  readonly founder: PeerId;
  /** The blob with the signed offer. */
  readonly offer: Cid;
  readonly number: number;
  /** Absent: the part is withdrawn. */
  readonly state?: PartState;
}

const [partsSetting, trunkSetting] = ['parts', 'trunk'];

function listed({ run, runId, founder, number, loss, state }: Offer, offer: Cid): ListedPart {
  const part = { runId, name: run.name, founder, offer, number };
  if (!state) return part;
  const { height: round, block, tensors, stateRoot, tokens, members } = state;
  const said = {
    ...(loss !== null && { bitsPerByte: loss / 1e6 }),
    ...(run.privacy?.asked && { privacy: run.privacy.asked }),
  };
  return {
    ...part,
    state: { round, block, tensors, stateRoot: textOf(stateRoot, 'base16'), tokens, members, ...said },
  };
}

/** Founders may sign two offers with one number; all keepers must choose the same. */
const isNewer = (part: ListedPart, than: ListedPart): boolean =>
  part.number === than.number ? part.offer > than.offer : part.number > than.number;

const partsIn = (store: Pick<Store, 'getSetting'>): readonly ListedPart[] =>
  getJson(store, partsSetting) ?? [];

const blobsOf = (parts: readonly ListedPart[]): ReadonlySet<Cid> =>
  new Set(parts.flatMap(({ offer, state }) => (state ? [offer, state.tensors] : [offer])));

/** Waiting for the lock blocks the thread, so the changes of one process take turns. */
const lastChanges = new Map<string, Promise<unknown>>();

async function openLocked(folder: string): Promise<Store> {
  for (const deadline = performance.now() + lockPatienceMs; ;)
    try {
      return await whenFree(() => openStore({ directory: folder, blobBytesMax: Number.POSITIVE_INFINITY }));
    } catch (error) {
      if (!(error instanceof StoreError) || error.code !== 'locked' || performance.now() > deadline)
        throw error;
      await new Promise((resume) => setTimeout(resume, lockRetryMs));
    }
}

function changeIn<Result>(folder: string, work: (store: Store) => Result | Promise<Result>): Promise<Result> {
  const key = resolve(folder);
  const turn = (lastChanges.get(key) ?? Promise.resolve()).then(async () => {
    using store = await openLocked(folder);
    return await work(store);
  });
  lastChanges.set(
    key,
    turn.catch(() => undefined),
  );
  return turn;
}

export class Catalog {
  readonly trunk: Trunk;
  /** Read-only. Its key is that of the directory's keeper. */
  readonly store: Store;

  private constructor(trunk: Trunk, store: Store) {
    this.trunk = trunk;
    this.store = store;
  }

  /** Nothing where the data directory has none. */
  static open(directory: string): Catalog | undefined {
    const store = existingStore(join(directory, catalogFolder));
    if (!store) return undefined;
    const [settings, runId] = [store.getSetting(trunkSetting), store.runId];
    if (settings && runId) return new Catalog({ run: decodeRunConfig(settings), runId }, store);
    store.close();
    return undefined;
  }

  /** Opens the catalog of this trunk, and makes it if need be. Throws `PartsError` `no-parts` where another one's is. */
  static async create(directory: string, trunk: Trunk): Promise<Catalog> {
    const folder = join(directory, catalogFolder);
    const found = await whenFree(() => Catalog.open(directory));
    if (found?.trunk.runId === trunk.runId) return found;
    found?.close();
    if (found)
      throw new PartsError(
        `${directory} has the parts of another model, ${found.trunk.run.name}. Use another data directory, or delete ${folder}.`,
        { code: 'no-parts', directory },
      );
    await changeIn(folder, (store) =>
      store.atomically(() => {
        store.bindRun(trunk.runId);
        store.putSetting(trunkSetting, encodeRunConfig(trunk.run));
      }),
    );
    return whenFree(() => Catalog.open(directory) as Catalog);
  }

  /** With the withdrawn ones. */
  parts(): readonly ListedPart[] {
    return partsIn(this.store);
  }

  /** The file with a state's weights, which is not checked here. */
  weightsPath({ tensors }: Pick<PartState, 'tensors'>): string | undefined {
    return this.store.blobPath(tensors);
  }

  /** Throws `ProtocolError` `bad-offer`. */
  check(offer: Uint8Array): ListedPart {
    const checked = checkOffer(offer, this.trunk, { hash: hashBytes, verify: verifySignature });
    return listed(checked, nameBlob(offer, hashBytes).cid);
  }

  /** Stores the offers that are newer than those here, and deletes the weights that they replace or withdraw. `weights` go with a single offer, and are stored first. */
  async add(
    offers: readonly (readonly [part: ListedPart, bytes: Uint8Array])[],
    weights?: Uint8Array,
  ): Promise<void> {
    try {
      await this.#add(offers, weights);
    } catch (error) {
      if (!(error instanceof StoreError) || error.code !== 'disk-full') throw error;
      // Deleting needs no room, and makes some for the withdrawals.
      const withdrawals = offers.filter(([part]) => !part.state);
      const before = this.parts();
      const staying = blobsOf(
        before.filter(
          (known) => !withdrawals.some(([part]) => part.runId === known.runId && isNewer(part, known)),
        ),
      );
      for (const { state } of before) {
        const path = state && !staying.has(state.tensors) && this.weightsPath(state);
        if (path) removeFile(path);
      }
      if (withdrawals.length > 0) await this.#add(withdrawals);
      if (withdrawals.length < offers.length) throw error;
    }
  }

  #add(offers: Parameters<Catalog['add']>[0], weights?: Uint8Array): Promise<void> {
    return this.change(async (store) => {
      const before = partsIn(store);
      const parts = new Map(before.map((part) => [part.runId, part]));
      for (const [part, bytes] of offers) {
        const known = parts.get(part.runId);
        if (known ? !isNewer(part, known) : parts.size >= partsMax) continue;
        if (weights && part.state) await store.putBlob(part.state.tensors, weights);
        await store.putBlob(part.offer, bytes);
        parts.set(part.runId, part);
      }
      const after = [...parts.values()].sort((a, b) => (a.runId < b.runId ? -1 : 1));
      store.atomically(() => {
        for (const blob of blobsOf(before)) store.unpinBlob(blob);
        for (const blob of blobsOf(after)) store.pinBlob(blob);
        putJson(store, partsSetting, after);
      });
      store.limitBlobs(0);
    });
  }

  /** Does nothing unless an offer names these weights. Throws `StoreError` `bad-blob` for other bytes. */
  addWeights(tensors: Cid, bytes: Uint8Array): Promise<void> {
    return this.change(async (store) => {
      if (!blobsOf(partsIn(store)).has(tensors)) return;
      // Reading removes a damaged copy.
      if (!(await store.getBlob(tensors))) await store.putBlob(tensors, bytes);
    });
  }

  /** Runs `work` on the writable store. */
  change<Result>(work: (store: Store) => Result | Promise<Result>): Promise<Result> {
    return changeIn(this.store.directory, work);
  }

  close(): void {
    this.store.close();
  }

  [Symbol.dispose](): void {
    this.close();
  }
}
