/** The round loop's transport, over the simulated network. A request asks each source once; retries are the loop's. */
import type { PeerId } from '@murmuration/base';
import { provisionalEntries } from '@murmuration/protocol';
import { type Cancellation, Deferred, type Pending, type Transport } from '@murmuration/session';
import type { EffectWatch } from '../judge/effect-watch.ts';
import type { Network } from '../network/network.ts';
import type { Life, SimPeer } from '../peers/peer.ts';
import type { Setting } from '../peers/setting.ts';
import { nameParameters } from '../run.ts';
import type { DownloadHandle } from './storage.ts';

interface Request<Answer, Result> {
  readonly trips: number;
  /** What a source has; `undefined` if nothing. */
  find(source: SimPeer): Answer | undefined;
  bytesOf(answer: Answer): number;
  /** Milliseconds that a lying source adds; `undefined`: it never answers. */
  delay?(source: SimPeer): number | undefined;
  /** The result of an answer; `undefined` if the answer is wrong. */
  take(answer: Answer): Result | undefined;
  /** The result if no source has it, or the request is canceled. */
  readonly nothing: Result;
}

/** A source that sends nothing for so long is left for the next one. */
const sourceTimeoutMs = 5_000;
/** A snapshot takes so many times as long as a small request. */
const snapshotTrips = 10;

function askInTurn<Answer, Result>(
  life: Life,
  network: Network,
  sources: Iterable<PeerId>,
  cancellation: Cancellation,
  request: Request<Answer, Result>,
): Pending<Result> {
  const result = new Deferred<Result>();
  const left = [...sources];
  const removeListener = cancellation.onCancel(() => result.resolve(request.nothing));
  const finish = (value: Result): void => {
    removeListener();
    result.resolve(value);
  };
  const ask = (id: PeerId): void => {
    const source = network.reach(life.peer, id);
    const added = source && (request.delay ? request.delay(source) : 0);
    if (!source || added === undefined || added >= sourceTimeoutMs) {
      life.later(source ? sourceTimeoutMs : network.delay(life.peer), next);
      return;
    }
    const answer = request.find(source);
    const way = request.trips * network.delay(life.peer, source) + added;
    const sending = answer === undefined ? 0 : network.transfer(source, life.peer, request.bytesOf(answer));
    life.later(way + sending, () => {
      const hasArrived = !cancellation.isCancelled && network.reach(life.peer, id) === source;
      const value = answer !== undefined && hasArrived ? request.take(answer) : undefined;
      if (value === undefined) next();
      else finish(value);
    });
  };
  const next = (): void => {
    const id = left.shift();
    if (id === undefined || cancellation.isCancelled) finish(request.nothing);
    else ask(id);
  };
  next();
  return result;
}

export function createTransport(life: Life, setting: Setting, watch: EffectWatch): Transport {
  const { peer, connected } = life;
  const { network, traffic, mutant } = setting;
  const pools = peer.role === 'observer' ? setting.pools : undefined;
  const sourcesOf = (from: readonly PeerId[]): Set<PeerId> =>
    new Set([...from, ...connected].filter((id) => id !== peer.id));
  return {
    connected: () => [...connected],
    uplink: () => ({
      bytesPerSecond: peer.traits.uplinkBytesPerSecond,
      servedBytes: traffic.of(peer).servedBytes,
    }),
    publish(bytes) {
      watch.published(bytes);
      network.publish(peer, bytes);
    },
    fetchBlob: (blob, { from, bytesMax }, cancellation) =>
      askInTurn<Uint8Array, Uint8Array | undefined>(life, network, sourcesOf(from), cancellation, {
        trips: 2,
        find: ({ disk }) => disk.blobs.get(blob)?.bytes,
        bytesOf: (bytes) => bytes.length,
        delay: ({ liar }) => (liar?.serves ? liar.serves(blob, peer) : 0),
        take: (bytes) => (bytes.length <= bytesMax ? bytes : undefined),
        nothing: undefined,
      }),
    downloadBlob: (tensors, download: DownloadHandle, { from }, cancellation) =>
      askInTurn(life, network, sourcesOf(from), cancellation, {
        trips: snapshotTrips,
        find({ disk, liar }) {
          const snapshot = disk.snapshots.get(tensors);
          return snapshot && { ...snapshot, values: liar?.state?.(snapshot.values) ?? snapshot.values };
        },
        bytesOf: ({ values }) => values.byteLength,
        take(snapshot) {
          if (nameParameters(snapshot.values) !== tensors && !mutant?.trustsStates) return undefined;
          download.snapshot = snapshot;
          return true;
        },
        nothing: false,
      }),
    fetchEntries: (source, { fromHeight, countMax, opening }, cancellation) =>
      askInTurn(life, network, [source], cancellation, {
        trips: 2,
        find({ id, disk, liar }) {
          pools?.watch.of(peer.id).downloads();
          if (pools && !pools.serving(id, 'entries')) return [];
          const entries = opening
            ? provisionalEntries([...disk.records.values()], opening, fromHeight, countMax)
            : disk.ledger.slice(fromHeight - 1, fromHeight - 1 + countMax).filter((entry) => entry);
          return liar?.entries?.(entries) ?? entries;
        },
        bytesOf: (entries) => entries.reduce((sum, { bytes }) => sum + bytes.length, 0),
        take: (entries) => entries,
        nothing: [],
      }),
  };
}
