/** Detects changes of data files by their metadata, without reading them, and in constant memory per folder. */

import { hash } from 'node:crypto';
import { fstatSync, type Stats, statSync } from 'node:fs';
import { glob, opendir } from 'node:fs/promises';
import { dirname, join, resolve } from 'node:path';
import type { FileSettings } from '@murmuration/base';
import { folderDepthMax, listedAtOnce } from './defaults.ts';
import { folderOfPattern, upFrom } from './selection/folders.ts';
import { ignoreFiles } from './selection/ignore-files.ts';
import { outputFolderReason, passedOverReason } from './selection/passed-over.ts';
import { archiveOf } from './source/zip-archive.ts';

/** Files that a peer or its owner may write beside the data: logs, exports and TensorBoard events. */
const outputName =
  /\.(log|onnx|onnx\.data|gguf|safetensors|partial|tokenizer|card\.md(\.new)?)$|^nohup\.out$|^events\.out\.tfevents\./i;

function orNone(stat: () => Stats | undefined): Stats | undefined {
  try {
    return stat();
  } catch {
    return undefined; // The reader reports why.
  }
}

const statOf = (path: string): Stats | undefined => orNone(() => statSync(path, { throwIfNoEntry: false }));

const identityOf = ({ dev, ino }: Stats): string => `${dev}/${ino}`;

class Scan {
  /** Of a hash for each file, so that the order of the listing does not matter. */
  sum = 0n;
  readonly #ignored: readonly Stats[];
  readonly #folders = new Set<string>();
  readonly #signal: AbortSignal | undefined;
  readonly #ignoreFiles: readonly string[];

  constructor({ ignored = [], text, signal }: RevisionOptions) {
    const outputs = [1, 2].map((descriptor) => orNone(() => fstatSync(descriptor)));
    // Some file systems give every file the inode number 0.
    this.#ignored = [...outputs, ...ignored.map(statOf)].flatMap((stats) => (stats?.ino ? [stats] : []));
    this.#signal = signal;
    this.#ignoreFiles = text ? ignoreFiles : [];
    if (text?.exclude ?? text?.include) this.#add(JSON.stringify([text.exclude, text.include]));
  }

  #add(fact: string): void {
    this.sum = BigInt.asUintN(64, this.sum + BigInt(`0x${hash('sha256', fact).slice(0, 16)}`));
  }

  async takeMatches(pattern: string): Promise<void> {
    const folders = new Set<string>();
    for await (const match of glob(pattern)) {
      if (outputName.test(match) || !statOf(match)?.isFile()) continue;
      await this.take(match, 0);
      folders.add(resolve(dirname(match)));
    }
    const root = folderOfPattern(pattern);
    for (const folder of new Set([...folders].flatMap(upFrom)))
      if (folder.startsWith(root)) await this.#takeIgnoreFiles(folder, 0);
  }

  async #takeIgnoreFiles(folder: string, depth: number): Promise<void> {
    for (const name of this.#ignoreFiles) await this.take(join(folder, name), depth + 1);
  }

  /** Returns a promise only for a folder: one for each file would double the time. */
  take(path: string, depth: number): Promise<void> | undefined {
    this.#signal?.throwIfAborted();
    const stats = statOf(path);
    if (!stats || this.#ignored.some(({ dev, ino }) => ino === stats.ino && dev === stats.dev)) return;
    if (stats.isDirectory()) return this.#takeFolder(path, stats, depth);
    const { size, mtimeMs, mode, uid, gid } = stats;
    this.#add(`${path}\0${size} ${mtimeMs} ${mode} ${uid} ${gid}`);
  }

  async #takeFolder(folder: string, stats: Stats, depth: number): Promise<void> {
    if (depth > folderDepthMax || (stats.ino !== 0 && this.#folders.has(identityOf(stats)))) return;
    this.#folders.add(identityOf(stats));
    if (outputFolderReason(folder, depth)) return;
    await this.#takeIgnoreFiles(folder, depth);
    const entries = await opendir(folder, { bufferSize: listedAtOnce }).catch(() => []);
    try {
      for await (const { name } of entries) {
        if (passedOverReason(name) || outputName.test(name)) continue;
        const below = this.take(join(folder, name), depth + 1);
        if (below) await below;
      }
    } catch {
      this.#signal?.throwIfAborted(); // Otherwise the folder vanished meanwhile.
    }
  }
}

export interface RevisionOptions {
  readonly ignored?: readonly string[];
  /** Whether a file stands for its folder, as a table of image labels or an IDX file does. */
  readonly withSiblings?: boolean;
  /** Present for text: its patterns and ignore files count, too. */
  readonly text?: FileSettings | undefined;
  readonly signal?: AbortSignal;
}

/**
 * A digest of the names, sizes, modification times and permissions of the files that `paths` stand for. It leaves out
 * `ignored`, the output of this process, data directories, exports and logs, so that a peer cannot change it itself.
 */
export async function dataRevision(paths: readonly string[], options: RevisionOptions = {}): Promise<string> {
  const scan = new Scan(options);
  for (const path of paths.map((each) => (statOf(each) ? each : (archiveOf(each) ?? each))))
    if (options.withSiblings && statOf(path)?.isFile()) await scan.take(dirname(path), 0);
    else if (statOf(path)) await scan.take(path, 0);
    else await scan.takeMatches(path);
  return scan.sum.toString(16);
}
