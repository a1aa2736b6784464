import { headerBytesMax } from '../../defaults.ts';
import { CheckpointError } from '../../errors.ts';
import { isConfig } from '../../graphs/settings.ts';
import { checkPointer } from '../storage/check-pointer.ts';
import { cutError, damagedError, type FileBytes, withFile } from '../storage/file-bytes.ts';
import { parseJsonObject } from '../storage/read-json.ts';
import { bfloat16, float16, float32, type Storage } from '../storage/storage.ts';
import { type StoredTensor, storedTensor } from '../storage/stored-tensor.ts';

const storages: Readonly<Record<string, Storage>> = { F32: float32, F16: float16, BF16: bfloat16 };

/** What is no weight: masks and positions that old versions of `transformers` saved, too. */
const countTypes = ['BOOL', 'U8', 'I8', 'U16', 'I16', 'U32', 'I32', 'U64', 'I64'];

/** Bytes before the header: its length. */
const lengthBytes = 8;

/**
 * The weights of a safetensors file by name: https://github.com/huggingface/safetensors#format
 *
 * @throws CheckpointError `bad-checkpoint`, `unknown-architecture`
 */
export const readSafetensors = (path: string): ReadonlyMap<string, StoredTensor> =>
  withFile(path, safetensorsIn);

/** The same from a file's header; no other bytes are read. */
export function safetensorsIn(file: FileBytes): ReadonlyMap<string, StoredTensor> {
  const { path } = file;
  checkPointer(file);
  const start = new Uint8Array(lengthBytes);
  file.read(0, start);
  const length = Number(new DataView(start.buffer).getBigUint64(0, true));
  if (length > headerBytesMax) throw damagedError(path, 'not a safetensors file');
  if (lengthBytes + length > file.size) throw cutError(path, lengthBytes + length, file.size);
  const header = new Uint8Array(length);
  file.read(lengthBytes, header);
  const tensors = new Map<string, StoredTensor>();
  for (const [name, entry] of Object.entries(parseJsonObject(path, header))) {
    if (name === '__metadata__') continue;
    const { type, shape, start, end } = readEntry(path, name, entry);
    if (countTypes.includes(type)) continue;
    const storage = Object.hasOwn(storages, type) ? storages[type] : undefined;
    if (!storage) throw unknownType(path, name, type);
    const tensor = storedTensor(file, { name, shape, storage, from: lengthBytes + length + start });
    const bytes = shape.reduce((product, size) => product * size, storage.blockBytes);
    if (end - start !== bytes)
      throw damagedError(
        path,
        `${name} has ${end - start} bytes, expected ${bytes} for [${shape}] of ${type}`,
      );
    tensors.set(name, tensor);
  }
  return tensors;
}

interface Entry {
  readonly type: string;
  readonly shape: readonly number[];
  readonly start: number;
  readonly end: number;
}

function readEntry(path: string, name: string, entry: unknown): Entry {
  const { dtype: type, shape, data_offsets: offsets } = isConfig(entry) ? entry : {};
  const [start, end] = isNumbers(offsets) ? offsets : [];
  if (typeof type === 'string' && isNumbers(shape) && start !== undefined && end !== undefined)
    return { type, shape, start, end };
  throw damagedError(path, `${name} has no dtype, shape and data_offsets`);
}

const isNumbers = (value: unknown): value is readonly number[] =>
  Array.isArray(value) && value.every((element) => Number.isSafeInteger(element) && element >= 0);

const unknownType = (path: string, name: string, type: string): CheckpointError =>
  new CheckpointError(
    `${path}: ${name} has the unsupported dtype ${type} (supported: ` +
      `${Object.keys(storages).join(', ')}). Use the unquantized model.`,
    { code: 'unknown-architecture', path, name, type },
  );
