/** What a peer that is behind pulls from others: ledger entries, and the state of a snapshot height. */
import type { PeerId } from '@murmuration/base';
import type { ReplicaEvent } from '@murmuration/protocol';
import { Cancellation } from '../cancellation.ts';
import type { Clock } from '../clock.ts';
import { syncEntriesMax } from '../defaults.ts';
import type { BlobRequest, CatchUpEvent, EffectOf, ParametersPort, Storage, Transport } from '../ports.ts';
import { type Task, wait } from '../task.ts';
import { DownloadMeter } from './download-meter.ts';
import { fetchUntilServed } from './fetch-until-served.ts';

interface CatchUpComponents {
  readonly transport: Pick<Transport, 'fetchEntries' | 'downloadBlob' | 'connected'>;
  readonly storage: Pick<Storage, 'hasSnapshot' | 'storedSnapshot' | 'openDownload' | 'everyEntry'>;
  readonly parameters: Pick<ParametersPort, 'install'>;
  readonly clock: Clock;
  readonly stopped: Cancellation;
  post(event: ReplicaEvent): void;
  onEvent(event: CatchUpEvent): void;
}

export class CatchUp {
  readonly #components: CatchUpComponents;
  /** Of the ledger, and of a recovery. */
  readonly #syncing = new Map<'ledger' | 'recovery', Cancellation>();
  #attempts = 0;

  constructor(components: CatchUpComponents) {
    this.#components = components;
  }

  /** Asks the peers in turn until one has entries. A later sync, which knows more, ends the one before it. */
  *sync({ fromHeight, from, opening }: EffectOf<'sync'>): Task {
    const { transport, stopped, post } = this.#components;
    const what = opening ? 'recovery' : 'ledger';
    this.#syncing.get(what)?.cancel();
    const syncing = new Cancellation(stopped);
    this.#syncing.set(what, syncing);
    const request = { fromHeight, countMax: syncEntriesMax, opening };
    for (const peer of this.#sources(from)) {
      const entries = yield* wait(transport.fetchEntries(peer, request, syncing));
      if (syncing.isCancelled) return;
      if (entries.length === 0) continue;
      post({ kind: 'synced', from: peer, entries, ...(opening && { opening }) });
      return;
    }
  }

  /**
   * Observers claim no height, yet may be the only way to those who do. Neighbors take turns, and come first every other
   * time, so that neither a lying neighbor nor a slow dial stalls this peer.
   */
  #sources(named: readonly PeerId[]): readonly PeerId[] {
    const connected = this.#components.transport.connected();
    const others = connected.filter((peer) => !named.includes(peer));
    if (others.length === 0 || named.every((peer) => connected.includes(peer))) return named;
    const attempt = this.#attempts++;
    const neighbor = others[Math.floor(attempt / 2) % others.length] as PeerId;
    const isFirst = attempt % 2 === 1 && others.length === connected.length;
    return isFirst ? [neighbor, ...named] : [...named, neighbor];
  }

  /**
   * Downloads the state (unless an intact copy is stored), trying until somebody serves it, and makes it the engine's;
   * `false` when canceled before.
   */
  *install(effect: EffectOf<'install'>, stateBytes: number, cancellation: Cancellation): Task<boolean> {
    const { storage, parameters, post } = this.#components;
    const { block, height, tensors, own } = effect;
    const isStored = yield* wait(storage.hasSnapshot(tensors));
    if (!isStored && !(yield* this.#download(effect, stateBytes, cancellation))) return false;
    yield parameters.install({ ...storage.storedSnapshot(tensors), block, height, own });
    post({ kind: 'installed', block, height, ledger: [...storage.everyEntry(height + 1)] });
    return true;
  }

  /** Chunks go to the disk as they come, so that neither a broken link nor a restart loses them. */
  *#download(
    { block, height, tensors, from }: EffectOf<'install'>,
    bytesMax: number,
    cancellation: Cancellation,
  ): Task<boolean> {
    const { transport, storage, clock, post, onEvent } = this.#components;
    const download = yield* wait(storage.openDownload(tensors));
    const meter = new DownloadMeter();
    const onProgress: BlobRequest['onProgress'] = (progress) => {
      const report = meter.report(progress, clock.now());
      if (!report) return;
      post({ kind: 'arriving', block });
      onEvent({ kind: 'downloading', round: height, ...report });
    };
    const ask = () => transport.downloadBlob(tensors, download, { bytesMax, from, onProgress }, cancellation);
    try {
      if (!(yield* fetchUntilServed(ask, clock, cancellation))) return false;
      yield download.finish(height);
      return true;
    } catch (error) {
      if (cancellation.isCancelled) return false;
      throw error;
    } finally {
      download.close();
    }
  }
}
