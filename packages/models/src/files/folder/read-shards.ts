import { existsSync } from 'node:fs';
import { basename, join } from 'node:path';
import { CheckpointError } from '../../errors.ts';
import { isConfig } from '../../graphs/settings.ts';
import { damagedError } from '../storage/file-bytes.ts';
import { readJsonObject } from '../storage/read-json.ts';
import type { StoredTensor } from '../storage/stored-tensor.ts';
import { readSafetensors } from './read-safetensors.ts';

/**
 * The files that a `model.safetensors.index.json` lists.
 *
 * @throws CheckpointError `bad-checkpoint`
 */
export function shardNames(path: string): readonly string[] {
  const { weight_map: fileOfWeight } = readJsonObject(path);
  const names = isConfig(fileOfWeight) ? [...new Set(Object.values(fileOfWeight))] : [];
  if (names.length === 0) throw damagedError(path, '"weight_map" is missing or empty');
  return names.map((name) => {
    if (typeof name === 'string' && basename(name) === name && !name.includes('\\')) return name;
    throw damagedError(path, `the shard ${JSON.stringify(name)} is not a file name in the same folder`);
  });
}

/**
 * The weights of several safetensors files beside their list.
 *
 * @throws CheckpointError `bad-checkpoint`, `unknown-architecture`
 */
export function readShards(folder: string, list: string): ReadonlyMap<string, StoredTensor> {
  const tensors = new Map<string, StoredTensor>();
  for (const name of shardNames(join(folder, list))) {
    const shard = join(folder, name);
    if (!existsSync(shard))
      throw new CheckpointError(`${shard} is missing, but ${list} lists it. Download the missing shard.`, {
        code: 'bad-checkpoint',
        path: shard,
      });
    for (const [weight, tensor] of readSafetensors(shard)) tensors.set(weight, tensor);
  }
  return tensors;
}
