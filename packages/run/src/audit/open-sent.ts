/** Opens one thing that has left a peer: what a delta changes, who made it, and what its author said of it. */
import {
  type Cid,
  classNamesOf,
  createLayout,
  DigestError,
  digestOfCid,
  type PeerId,
  parseCid,
  peerIdOf,
  type RunConfig,
  runDigest,
  unitOf,
} from '@murmuration/base';
import { classSumsIn, deltaLimits, type IndexedDelta, indexDelta } from '@murmuration/delta';
import { parametersOf, readModel } from '@murmuration/graph';
import type { StoredRun } from '@murmuration/peer';
import { type Contribution, readLedgerEntry } from '@murmuration/protocol';
import { readStore, type SentLine, type Store } from '@murmuration/store';
import { RunError } from '../errors.ts';
import { runOf } from '../run-of.ts';
import { type DeltaTensor, tensorsIn } from './delta-tensors.ts';

/** A summary of a decoded delta. */
export interface OpenedDelta {
  /** What work is counted in. */
  readonly unit: 'tokens' | 'samples';
  readonly author: PeerId;
  readonly bytes: number;
  readonly bits: number;
  /** The number of values in the delta; `parameters` is the number in the model. */
  readonly values: number;
  readonly parameters: number;
  /** Second moments of the author's gradients. */
  readonly moments: number;
  /** Running means and variances of batch normalization; absent if the delta has none. */
  readonly statistics?: number;
  /**
   * In a run whose head comes from class sums: `sums` adds or replaces the author's, `withdrawal` only removes them, `report`
   * has validation scores by temperature, and `step` the gain of fine-tuning.
   */
  readonly message?: 'sums' | 'withdrawal' | 'report' | 'step';
  /** Of `sums`: the noisy count of each class, which is 0 where it was within the noise. */
  readonly classCounts?: Readonly<Record<string, number>>;
  /** Only the tensors for which the delta contains values. */
  readonly tensors: readonly DeltaTensor[];
  /** The author's announcement; `round` is the round that included it, if any. */
  readonly announced: Contribution | undefined;
  readonly round: number | undefined;
}

/** An item's entries in the egress log and, for a delta, its decoded summary. */
export interface OpenedThing {
  readonly name: Cid;
  /** Its egress log entries; empty if it was never sent. */
  readonly lines: readonly SentLine[];
  /** Absent unless the item is a delta that is still stored. */
  readonly delta: OpenedDelta | undefined;
}

/** The one thing whose hash is, begins or ends so. */
function nameIn(store: Store, hash: string): Cid {
  const names = new Set(store.sent().flatMap(({ name }) => name ?? []));
  const found = [...names].filter((name) => name.startsWith(hash) || name.endsWith(hash));
  const [name] = found;
  if (found.length === 1 && name !== undefined) return name as Cid;
  if (found.length > 1)
    throw new RunError(
      `The hash ${hash} is ambiguous: it matches ${found.length} entries of the egress log. ` +
        'Pass more of its characters.',
      { code: 'bad-hash', hash, found: found.length },
    );
  if (isCid(hash) && store.hasBlob(hash)) return hash;
  throw new RunError(
    `The egress log of ${store.directory} has no entry with the hash ${hash}. List the entries with \`murmur sent\`.`,
    { code: 'bad-hash', hash },
  );
}

function isCid(text: string): text is Cid {
  try {
    return digestOfCid(parseCid(text)).length > 0;
  } catch (error) {
    if (error instanceof DigestError) return false;
    throw error;
  }
}

/** The announcement of a delta in the newest rounds that can have it, and which round took it. */
function findAnnounced(
  { store, runId, run, first, end }: StoredRun,
  blob: Cid,
  round: number | undefined,
): Pick<OpenedDelta, 'announced' | 'round'> {
  const oldest = (runId === store.runId && store.firstHeight()) || first + 1;
  const [from, to] = round === undefined ? [oldest, end] : [round, round + run.lateHeights];
  for (let height = Math.min(to, end); height >= Math.max(from, oldest); height--)
    for (const { bytes } of store.chainEntries(height, 1)) {
      const announced = readLedgerEntry(bytes, runId).contributions.find((one) => one.blob === blob);
      if (announced) return { announced, round: height };
    }
  return { announced: undefined, round: undefined };
}

function messageOf(
  { probe: message }: IndexedDelta,
  { probe, data }: RunConfig,
): Pick<OpenedDelta, 'message' | 'classCounts'> {
  if (!message || !probe) return {};
  if (message.kind !== 'sums') return { message: message.kind };
  if (!message.added) return { message: 'withdrawal' };
  const { counts } = classSumsIn(message.added, probe);
  const named = classNamesOf(data)?.map((name, at) => [name, Math.round(counts[at] ?? 0)]);
  return { message: 'sums', classCounts: Object.fromEntries(named ?? []) };
}

async function openDelta(
  store: Store,
  name: Cid,
  bytes: Uint8Array,
  round: number | undefined,
): Promise<OpenedDelta> {
  const { storedChain } = await import('@murmuration/peer');
  // An amendment may have changed the limits of a delta, whose header names its run.
  const head = Buffer.from(bytes.subarray(0, 256));
  const stored = storedChain(store).find(({ runId }) => head.includes(Buffer.from(runDigest(runId))));
  const { run } = stored ?? (await runOf(store));
  const graph = await store.getBlob(run.model.graph);
  const delta = indexDelta(bytes, deltaLimits(run));
  const { header, settings, moments, statistics } = delta;
  const { slots } = createLayout(graph ? parametersOf(readModel(graph)) : []);
  return {
    unit: unitOf(run),
    author: peerIdOf(header.author),
    bytes: bytes.length,
    bits: settings.bits,
    values: delta.count,
    parameters: delta.length,
    moments: moments.length,
    ...(statistics.length > 0 && { statistics: statistics.length }),
    ...messageOf(delta, run),
    tensors: tensorsIn(delta, slots),
    ...(stored ? findAnnounced(stored, name, round) : { announced: undefined, round: undefined }),
  };
}

/**
 * Looks up an item in the egress log by its full or partial hash, and decodes it if it is a stored delta. Throws
 * `RunError` `bad-hash` unless exactly one item matches.
 */
export async function openSent(directory: string, hash: string): Promise<OpenedThing> {
  return readStore(directory, async (store) => {
    const name = nameIn(store, hash);
    const lines = store.sent().filter((line) => line.name === name);
    const isDelta =
      lines.length === 0 || lines.some(({ kind }) => kind === 'delta' || kind === 'contribution');
    const bytes = isDelta ? await store.getBlob(name) : undefined;
    const round = lines.find((line) => line.round !== undefined)?.round;
    return { name, lines, delta: bytes && (await openDelta(store, name, bytes, round)) };
  });
}
