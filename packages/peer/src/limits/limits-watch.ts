/** What the owner allows the peer, with a look at the clock, the battery, the processor and the disk now and then. */

import { frozenBytes, type RunConfig } from '@murmuration/base';
import { diskOf, folderBytes } from '@murmuration/store';
import { isOnBattery, othersMs } from '@murmuration/system';
import { diskEveryMs, memberHistoryBytesMax } from '../defaults.ts';
import { type PeerConfig, trainsWith } from '../peer-config.ts';
import type { ProcessScope } from '../running/process-scope.ts';
import { diskRoom } from './disk-room.ts';
import { MachineUse } from './machine-use.ts';
import type { LimitsChange, PeerLimits } from './peer-limits.ts';
import { RestWatch } from './rest-watch.ts';

interface LimitsWatchInit {
  readonly config: PeerConfig;
  /** What the owner says at this start, if anything. */
  readonly change: LimitsChange | undefined;
  /** What the folder's policy allows, whatever the owner says. */
  bounds?(): PeerLimits;
}

interface LimitsWatchComponents extends ProcessScope {
  session(): { readonly enginePids: readonly number[] } | undefined;
  /** Is told after each change of the limits or the rest. */
  onChange(): void;
}

const weightBytesOf = ({ initial, model }: RunConfig): number =>
  (initial.seed === undefined ? 4 * initial.parameters : 0) + (model.frozen ? frozenBytes(model.frozen) : 0);

export class LimitsWatch extends RestWatch {
  readonly #init: LimitsWatchInit;
  readonly #components: LimitsWatchComponents;
  #blobBytesMax: number;
  #disk = { isLow: false, isFull: false };
  #diskMs = Number.NEGATIVE_INFINITY;

  constructor(init: LimitsWatchInit, components: LimitsWatchComponents) {
    const { config, change, bounds } = init;
    const { session, clock, onEvent, onChange } = components;
    const use = new MachineUse({
      pids: () => [process.pid, ...(session()?.enginePids ?? [])],
      othersMs: (pids) => session() && othersMs(pids),
    });
    super(
      { directory: config.directory, change, trains: trainsWith(config), ...(bounds && { bounds }) },
      {
        machine: { now: () => new Date(clock.wallMs()), isOnBattery, isUsed: () => use.isUsed(clock.now()) },
        onEvent,
        onChange: () => {
          this.#diskMs = Number.NEGATIVE_INFINITY;
          onChange();
        },
      },
    );
    this.#init = init;
    this.#components = components;
    this.#blobBytesMax = config.blobBytesMax;
  }

  /** How much blobs may take at the moment; `null`: all stay. */
  get blobBytesMax(): number | null {
    return this.#init.config.archive ? null : this.#blobBytesMax;
  }

  /** To be called now and then. */
  tick(): void {
    const { clock, commands } = this.#components;
    commands.poll({ limits: (wish) => this.take(wish) });
    this.look();
    if (clock.now() - this.#diskMs < diskEveryMs) return;
    this.#diskMs = clock.now();
    this.#lookAtDisk();
  }

  #lookAtDisk(): void {
    const { store, settings, onEvent } = this.#components;
    const { archive, blobBytesMax } = this.#init.config;
    const { freeBytes } = diskOf(store.directory);
    const run = settings();
    const stateBytes = 4 * (run?.initial.parameters ?? 0);
    const sizes = run && { deltaBytes: run.delta.blobBytesMax, pinnedBytes: weightBytesOf(run) };
    const retained = store.retained().bytes;
    const others = folderBytes(store.directory, ['blobs']) + retained;
    const history = store.historyBytes();
    const room = diskRoom(
      { free: freeBytes, blobs: store.blobBytes() - retained, others, history },
      { diskBytesMax: this.limits.diskBytesMax, blobBytesMax, stateBytes, ...sizes },
      this.#disk.isFull,
    );
    const mayGoBack = archive || !run || run.founders.includes(store.identity.peer);
    store.limitHistory(
      mayGoBack ? room.historyBytesMax : Math.min(room.historyBytesMax, memberHistoryBytesMax),
    );
    if (store.historyBytes() < history) {
      this.#lookAtDisk();
      return;
    }
    if (!archive && room.blobBytesMax !== this.#blobBytesMax) {
      this.#blobBytesMax = room.blobBytesMax;
      store.limitBlobs(room.blobBytesMax);
    }
    if (room.isLow && !this.#disk.isLow) onEvent({ kind: 'disk-low', freeBytes, restsBelow: room.reserve });
    this.#disk = room;
    this.note({ reason: 'disk' }, room.isFull);
  }
}
