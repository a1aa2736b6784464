import { statSync } from 'node:fs';
import type { CheckpointTensor } from '../../checkpoint.ts';
import { CheckpointError } from '../../errors.ts';
import { checkPointer } from '../storage/check-pointer.ts';
import { damagedError, type FileBytes, withFile } from '../storage/file-bytes.ts';
import { bfloat16, float16, float32, type Storage } from '../storage/storage.ts';
import { type Place, storedTensor } from '../storage/stored-tensor.ts';
import { HeaderCursor } from './header-cursor.ts';
import { createMetadata, type Metadata, type MetadataValue, readValue } from './metadata.ts';
import { quantizedStorages } from './quantized.ts';

/** A GGUF file as it is: its tensors have llama.cpp's names and order. */
export interface Gguf {
  readonly metadata: Metadata;
  readonly tensors: ReadonlyMap<string, CheckpointTensor>;
}

/** By their numbers in the format. */
const storages: ReadonlyMap<number, Storage> = new Map([
  [0, float32],
  [1, float16],
  [30, bfloat16],
  ...quantizedStorages,
]);

/** `GGUF`, the lowest byte first. */
const magic = 0x46554747;
const versions = [2, 3];
const dimensionsMax = 4;
const defaultAlignment = 32;

/** Whether a path is named as a GGUF file, or begins like one. Ollama's files have no extension. */
export function isGguf(path: string): boolean {
  if (/\.gguf$/i.test(path)) return true;
  try {
    return statSync(path).isFile() && withFile(path, (file) => new HeaderCursor(file).uint32() === magic);
  } catch {
    return false;
  }
}

/**
 * Reads the header of a GGUF file: https://github.com/ggml-org/ggml/blob/master/docs/gguf.md
 *
 * @throws CheckpointError
 */
export const readGguf = (path: string): Gguf => withFile(path, ggufIn);

/** The same from an open file. */
export function ggufIn(file: FileBytes): Gguf {
  const { path } = file;
  checkPointer(file);
  const cursor = new HeaderCursor(file);
  checkVersion(file, cursor);
  const tensorCount = cursor.size();
  const valueCount = cursor.size();
  const values = new Map<string, MetadataValue>();
  for (let index = 0; index < valueCount; index++) {
    const key = cursor.string();
    values.set(key, readValue(path, key, cursor));
  }
  const metadata = createMetadata(path, values);
  checkWhole(metadata);
  const places: Place[] = [];
  for (let index = 0; index < tensorCount; index++) places.push(readPlace(path, cursor));
  const alignment = metadata.optionalNumber('general.alignment') ?? defaultAlignment;
  if (!Number.isSafeInteger(alignment) || alignment < 1)
    throw damagedError(path, `the alignment ${alignment} is invalid`);
  const start = Math.ceil(cursor.position / alignment) * alignment;
  return {
    metadata,
    tensors: new Map(
      places.map((place) => [place.name, storedTensor(file, { ...place, from: start + place.from })]),
    ),
  };
}

function checkVersion({ path, size }: FileBytes, cursor: HeaderCursor): void {
  if (size < 8 || cursor.uint32() !== magic)
    throw new CheckpointError(
      `${path} is not a GGUF file. Pass a .gguf file or a Hugging Face model folder.`,
      { code: 'no-checkpoint', path },
    );
  const version = cursor.uint32();
  if (versions.includes(version)) return;
  throw new CheckpointError(
    `${path}: GGUF version ${version} is not supported (supported: ` +
      `${versions.join(' and ')}, little-endian). Download a newer file of the model.`,
    { code: 'bad-checkpoint', path, version },
  );
}

/** Large models come as several files, of which each has some of the weights. */
function checkWhole(metadata: Metadata): void {
  const count = metadata.optionalNumber('split.count') ?? 1;
  if (count <= 1) return;
  throw new CheckpointError(
    `${metadata.path} is one of ${count} shards of a model. ` +
      'Merge them with llama.cpp: llama-gguf-split --merge the-first.gguf whole.gguf',
    { code: 'bad-checkpoint', path: metadata.path, count },
  );
}

/** A tensor's place counts from the end of the header. */
function readPlace(path: string, cursor: HeaderCursor): Place {
  const name = cursor.string();
  const dimensions = cursor.uint32();
  if (dimensions > dimensionsMax)
    throw damagedError(path, `${name} has ${dimensions} dimensions, expected at most ${dimensionsMax}`);
  const shape = Array.from({ length: dimensions }, () => cursor.size()).reverse();
  const type = cursor.uint32();
  const from = cursor.size();
  const storage = storages.get(type);
  if (storage) return { name, shape, storage, from };
  const known = [...storages.values()].map((each) => each.name).join(', ');
  throw new CheckpointError(
    `${path}: ${name} has the unsupported ggml type ${type}. Use a .gguf file with one of these types: ${known}.`,
    { code: 'unknown-architecture', path, name, type },
  );
}
