import { join } from 'node:path';
import type { Checkpoint, CheckpointTensor } from '../checkpoint.ts';
import { weightsBytesMax } from '../defaults.ts';
import { savedImageClassifier } from '../vision/image-classifier.ts';
import { preprocessorName } from '../vision/preprocessing.ts';
import { type Encoding, encodings } from './encodings.ts';
import { encodedBytes } from './output.ts';
import { writeFiles, writeJson, writeSettings } from './settings-files.ts';
import { classifierTokenizerFiles, jsonFile } from './tokenizer-files.ts';
import { usualForm } from './usual-form.ts';
import { writeSafetensors } from './write-safetensors.ts';

export interface SaveFolderOptions {
  /** How weights are stored; `float32` unless given. */
  readonly storage?: 'float32' | 'bfloat16' | 'float16' | undefined;
  /** The weights are in several files if there are more bytes. */
  readonly fileBytesMax?: number | undefined;
  /** Ends it: the promise rejects with the signal's reason. */
  readonly signal?: AbortSignal | undefined;
}

type Tensors = readonly (readonly [name: string, tensor: CheckpointTensor])[];

/** Tensors in their order, in as few groups as hold so many bytes each. */
function inParts(tensors: Tensors, encoding: Encoding, bytesMax: number): readonly Tensors[] {
  const parts: (readonly [string, CheckpointTensor])[][] = [];
  let room = 0;
  for (const entry of tensors) {
    const bytes = encodedBytes(entry[1], encoding);
    if (bytes > room) {
      parts.push([]);
      room = bytesMax;
    }
    parts.at(-1)?.push(entry);
    room -= bytes;
  }
  return parts;
}

/**
 * Writes a model into a folder, which is there, as `transformers` saves it: `config.json`, `model.safetensors` or its
 * parts with their list, `generation_config.json` and the tokenizer's files. One weight is in memory at a time.
 * Adapters are not written. Throws `CheckpointError` `unfit`, `unknown-architecture`, and the system's errors.
 */
export async function saveFolder(
  folder: string,
  checkpoint: Checkpoint,
  options: SaveFolderOptions = {},
): Promise<void> {
  const { config, tensors } = usualForm(checkpoint);
  const { dtype: _, ...settings } = config;
  await writeSettings(
    folder,
    { config: settings, tokenizer: checkpoint.tokenizer },
    { torch_dtype: options.storage ?? 'float32' },
  );
  await writeWeights(folder, tensors, options);
}

/** The same for a checkpoint from `classifierOf`, or an image classifier. A tokenizer truncates at `context` tokens. */
export async function saveClassifier(
  folder: string,
  checkpoint: Checkpoint,
  options: SaveFolderOptions & { readonly context?: number | undefined } = {},
): Promise<void> {
  const { config, tensors, tokenizer, preprocessor } = checkpoint.preprocessor
    ? savedImageClassifier(checkpoint)
    : checkpoint;
  const { dtype: _, ...settings } = config;
  // Not `writeJson`, which would take a class named "risk_factor" for a setting and give its index a decimal point.
  await writeFiles(folder, {
    'config.json': jsonFile({ ...settings, torch_dtype: options.storage ?? 'float32' }),
    ...(tokenizer && classifierTokenizerFiles(tokenizer, options.context)),
  });
  if (preprocessor) await writeJson(join(folder, preprocessorName), preprocessor);
  await writeWeights(folder, tensors, options);
}

/** The same for a model without a graph: the files that it carries, and the weights under their own names. */
export async function saveGraphless(
  folder: string,
  files: Readonly<Record<string, Uint8Array>>,
  tensors: Checkpoint['tensors'],
  options: SaveFolderOptions,
): Promise<void> {
  await writeFiles(folder, files);
  if (!files['adapter_config.json']) return writeWeights(folder, tensors, options);
  const encoding = encodings[options.storage ?? 'float32'];
  await writeSafetensors(join(folder, 'adapter_model.safetensors'), { ...options, tensors, encoding });
}

export async function writeWeights(
  folder: string,
  tensors: Checkpoint['tensors'],
  { storage = 'float32', fileBytesMax = weightsBytesMax, signal }: SaveFolderOptions,
): Promise<void> {
  const encoding = encodings[storage];
  const parts = inParts([...tensors], encoding, fileBytesMax);
  if (parts.length === 1) {
    await writeSafetensors(join(folder, 'model.safetensors'), { tensors, encoding, signal });
    return;
  }
  const digits = (count: number): string => String(count).padStart(5, '0');
  const fileOfWeight: Record<string, string> = {};
  for (const [index, part] of parts.entries()) {
    const name = `model-${digits(index + 1)}-of-${digits(parts.length)}.safetensors`;
    for (const [weight] of part) fileOfWeight[weight] = name;
    await writeSafetensors(join(folder, name), { tensors: part, encoding, signal });
  }
  await writeJson(join(folder, 'model.safetensors.index.json'), {
    metadata: {
      total_size: [...tensors.values()].reduce((sum, each) => sum + encodedBytes(each, encoding), 0),
    },
    weight_map: fileOfWeight,
  });
}
