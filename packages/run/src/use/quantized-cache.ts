/**
 * The quantized copy of a downloaded model, so that it is quantized only once. It lies in the model's own folder in the
 * hub's cache, so it is deleted with the model. Models that were trained here are never copied.
 */
import {
  existsSync,
  readdirSync,
  readFileSync,
  renameSync,
  statfsSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { join, resolve } from 'node:path';
import { deserialize, serialize } from 'node:v8';
import type { Checkpoint } from '@murmuration/models';
import { flushFile, makeFolder, removeTree, sha256 } from '@murmuration/system';
import {
  createRememberingModel,
  createWeightFiles,
  type RememberingModel,
  type RememberingModelInit,
} from '@murmuration/training';

type Build = Parameters<NonNullable<RememberingModelInit['cache']>>[0];

/** A copy takes less than 2 GB, and is written only where this much is free. */
const freeBytesMin = 5e9;
const snapshotPath = /[\\/]models--[^\\/]+[\\/]snapshots[\\/][0-9a-f]{40}$/;

function stampOf(path: string | URL): string {
  const { size, ctimeMs } = statSync(path);
  return `${path} ${size} ${ctimeMs}`;
}

/** Identifies the code that builds graphs. In a clone no single file does. */
const thisInstallation = (): string | undefined =>
  /\/quantized-cache\.[jt]s$/.test(import.meta.url)
    ? undefined
    : `${process.version} ${stampOf(new URL(import.meta.url))}`;

/** Replaces the model's other copies. A copy gets its name when all of it is on the disk. */
async function save(parent: string, name: string, build: Build): Promise<void> {
  makeFolder(parent, 0o700);
  for (const other of readdirSync(parent)) if (/^[0-9a-f]{64}$/.test(other)) removeTree(join(parent, other));
  const { folder, put, remove } = createWeightFiles(parent);
  try {
    writeFileSync(join(folder, 'graph'), serialize(build(put)));
    for (const file of readdirSync(folder)) await flushFile(join(folder, file));
    renameSync(folder, join(parent, name));
  } finally {
    remove();
  }
}

async function openCopy(
  snapshot: string,
  checkpoint: Checkpoint,
  init: RememberingModelInit,
  installation: string,
): Promise<RememberingModel | undefined> {
  const parent = join(snapshot, '../../.murmuration');
  const stamps = readdirSync(snapshot).map((file) => stampOf(join(snapshot, file)));
  const name = sha256(Buffer.from(JSON.stringify([installation, stamps]))).toHex();
  const folder = join(parent, name);
  const { bavail, bsize } = statfsSync(snapshot);
  if (!existsSync(folder) && bavail * bsize < freeBytesMin) return undefined;
  try {
    return await createRememberingModel(checkpoint, {
      ...init,
      async cache(build) {
        if (!existsSync(folder)) await save(parent, name, build);
        return { folder, model: deserialize(readFileSync(join(folder, 'graph'))) };
      },
    });
  } catch (error) {
    removeTree(folder);
    throw error;
  }
}

/** `createRememberingModel` for the checkpoint at `path`. A cache that is read-only or damaged costs only time. */
export async function createCachedModel(
  path: string,
  checkpoint: Checkpoint,
  init: RememberingModelInit,
  installation: string | undefined = thisInstallation(),
): Promise<RememberingModel> {
  const snapshot = resolve(path);
  const isCached = installation !== undefined && init.bits === 8 && snapshotPath.test(snapshot);
  const copy = isCached && (await openCopy(snapshot, checkpoint, init, installation).catch(() => undefined));
  return copy || createRememberingModel(checkpoint, init);
}
