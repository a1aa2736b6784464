/** θ as files in the engine's folder: snapshots that others download, and what a fork keeps. */
import { join } from 'node:path';
import { type Cid, vectorBytes } from '@murmuration/base';
import { nameVector, readVector, removeFilesBut, saveFile } from '@murmuration/files';
import type { Head } from '@murmuration/parameters';
import { snapshotsKept } from '../defaults.ts';
import type { Engine } from '../engine.ts';

const snapshotPattern = /^snapshot-\d+-\w+$/;

export class StateFiles {
  readonly #directory: string;
  readonly #forkPath: string;
  readonly #snapshots: string[] = [];

  constructor(directory: string) {
    this.#directory = directory;
    this.#forkPath = join(directory, 'fork');
  }

  /** Writes θ as it is, and removes older snapshots but the newest. */
  writeSnapshot({ parameters, position }: Head): Awaited<ReturnType<Engine['snapshot']>> {
    const { cid: tensors, manifest } = nameVector(parameters);
    const name = `snapshot-${position.height}-${tensors.slice(-12)}`;
    const path = join(this.#directory, name);
    saveFile(path, vectorBytes(parameters), { isFlushed: false });
    if (this.#snapshots.at(-1) !== name) this.#snapshots.push(name);
    this.#snapshots.splice(0, this.#snapshots.length - snapshotsKept);
    removeFilesBut(this.#directory, new Set(this.#snapshots), snapshotPattern);
    return { path, ...position, tensors, chunks: manifest.chunks, size: manifest.size };
  }

  writeFork({ parameters }: Head): void {
    saveFile(this.#forkPath, vectorBytes(parameters));
  }

  /** θ of the newest fork; throws `EngineError` `bad-snapshot` where it is not `tensors`. */
  readFork({ parameters }: Head, tensors: Cid): Float32Array {
    return readVector(this.#forkPath, parameters.length, tensors);
  }
}
