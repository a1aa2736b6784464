import { jsonBytesMax } from '../../defaults.ts';
import { type Config, isConfig } from '../../graphs/settings.ts';
import { damagedError, withFile } from './file-bytes.ts';

/**
 * The object that a JSON file has.
 *
 * @throws CheckpointError `bad-checkpoint`
 */
export function readJsonObject(path: string): Config {
  return withFile(path, (file) => {
    if (file.size > jsonBytesMax)
      throw damagedError(path, `it has ${file.size} bytes, and the limit for JSON is ${jsonBytesMax}`);
    const bytes = new Uint8Array(file.size);
    file.read(0, bytes);
    return parseJsonObject(path, bytes);
  });
}

/** @param path The file that has the bytes. */
export function parseJsonObject(path: string, bytes: Uint8Array): Config {
  let value: unknown;
  try {
    value = JSON.parse(new TextDecoder().decode(bytes));
  } catch {
    throw damagedError(path, `expected JSON, found ${JSON.stringify(beginningOf(bytes))}`);
  }
  if (isConfig(value)) return value;
  throw damagedError(path, `expected a JSON object, found ${JSON.stringify(beginningOf(bytes))}`);
}

const beginningOf = (bytes: Uint8Array): string => new TextDecoder('latin1').decode(bytes.subarray(0, 40));
