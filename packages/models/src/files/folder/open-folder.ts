import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import {
  readEncoderTokenizer,
  readTokenizerFiles,
  TokenizerError,
  type TokenizerSource,
} from '@murmuration/tokenizer';
import type { Checkpoint } from '../../checkpoint.ts';
import { isEncoder } from '../../encoders/families.ts';
import { CheckpointError } from '../../errors.ts';
import { isConfig } from '../../graphs/settings.ts';
import { isSupportedImageModel } from '../../vision/families.ts';
import { preprocessorName } from '../../vision/preprocessing.ts';
import { readJsonObject } from '../storage/read-json.ts';
import { configForHead, type FolderHeader } from './config-for-head.ts';
import { missingError } from './missing-error.ts';
import { readOrigin } from './read-origin.ts';
import { readSafetensors } from './read-safetensors.ts';
import { readShards } from './read-shards.ts';

export const configName = 'config.json';
export const weightsName = 'model.safetensors';
export const shardsName = 'model.safetensors.index.json';

/**
 * Opens a model's folder as `transformers` saves it.
 *
 * @throws CheckpointError
 * @throws TokenizerError where the folder has a tokenizer that cannot be read
 */
export function openFolder(folder: string): Checkpoint {
  const weights = openFolderWeights(folder);
  const preprocessor = join(folder, preprocessorName);
  if (isSupportedImageModel(weights.config) && existsSync(preprocessor))
    return { ...weights, preprocessor: readJsonObject(preprocessor), ...readOrigin(folder) };
  return { ...weights, tokenizer: readTokenizer(folder, weights), ...readOrigin(folder) };
}

/** As `openFolder`, without the tokenizer and the origin. */
export function openFolderWeights(folder: string): Checkpoint {
  const header = folderHeader(folder);
  return { ...header, config: configForHead(header), tokenizer: undefined };
}

export function folderHeader(folder: string): FolderHeader {
  const names = readdirSync(folder);
  if (!names.includes(configName)) throw missingError(folder, names, configName);
  const isWhole = names.includes(weightsName);
  if (!isWhole && !names.includes(shardsName))
    throw missingError(folder, names, `${weightsName} or ${shardsName}`);
  const config = readConfig(join(folder, configName), folder);
  const tensors = isWhole ? readSafetensors(join(folder, weightsName)) : readShards(folder, shardsName);
  return { config, tensors };
}

/** Reads the `config.json` of the model `name`. Throws `CheckpointError`, also for quantized weights. */
export function readConfig(path: string, name: string): Checkpoint['config'] {
  const config = readJsonObject(path);
  const settings = config.quantization_config;
  if (!isConfig(settings)) return config;
  const method = String(settings.quant_method ?? 'an unspecified method');
  throw new CheckpointError(
    `${name}: weights quantized with ${method} are not supported. Use the unquantized base model or a .gguf file.`,
    { code: 'unknown-architecture', path: name, method },
  );
}

function readTokenizer(folder: string, { config }: Checkpoint): TokenizerSource | undefined {
  try {
    return isEncoder(config) ? readEncoderTokenizer(folder) : readTokenizerFiles(folder);
  } catch (error) {
    if (error instanceof TokenizerError && error.code === 'no-tokenizer') return undefined;
    throw error;
  }
}
