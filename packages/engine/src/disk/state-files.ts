import { join } from 'node:path';
import type { ParameterFiles, ShardRunner } from '@murmuration/delta';
import { removeFilesBut, saveFile } from '@murmuration/system';
import { snapshotsKept } from '../defaults.ts';
import { bytesOfVector, withNamedFile } from '../shards/file-vectors.ts';

/**
 * θ as files in the engine's folder: the newest snapshots, which others download, and what a fork keeps. A snapshot is
 * durable once the path given to `onUnflushed` is flushed.
 */
export function stateFiles(
  directory: string,
  runner: ShardRunner,
  onUnflushed: (path: string) => void,
): ParameterFiles {
  const fork = join(directory, 'fork');
  const snapshots: string[] = [];
  return {
    writeSnapshot(values, height, tensors) {
      const name = `snapshot-${height}-${tensors.slice(-12)}`;
      const path = join(directory, name);
      saveFile(path, bytesOfVector(values), { isFlushed: false });
      if (snapshots.at(-1) !== name) snapshots.push(name);
      snapshots.splice(0, snapshots.length - snapshotsKept);
      removeFilesBut(directory, new Set(snapshots), /^snapshot-\d+-\w+$/);
      onUnflushed(path);
      return path;
    },
    readSnapshot: (path, length, tensors, use) => withNamedFile(runner, { path, length, tensors }, use),
    writeFork: (values) => saveFile(fork, bytesOfVector(values)),
    readFork: (length, tensors, use) => withNamedFile(runner, { path: fork, length, tensors }, use),
  };
}
