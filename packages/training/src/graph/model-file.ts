import { closeSync, fstatSync, openSync, readFileSync, realpathSync, statSync } from 'node:fs';
import nodePath, { dirname, resolve } from 'node:path';
import { EngineError } from '@murmuration/base';
import {
  checkExternalLocation,
  type Model,
  nameWeights,
  OnnxError,
  type ReadExternal,
  readModel,
} from '@murmuration/graph';
import { addPart, graphOf, isCheckpoint, lazyGraphOf, openCheckpoint } from '@murmuration/models';
import { diskError, readInto } from '@murmuration/system';
import type { TokenizerSource } from '@murmuration/tokenizer';
import { readTokenizer, type TokenizerChoice } from './tokenizer-choice.ts';

/** Whether a path lies inside a folder, which may be the root of a drive. */
export function isInside(folder: string, path: string, system: typeof nodePath = nodePath): boolean {
  const [first = ''] = system.relative(folder, path).split(system.sep);
  return first !== '' && first !== '..' && !system.isAbsolute(`${first}${system.sep}`);
}

/** Reads a part of a file that the model names, from the model's own folder and nowhere else. */
function readExternal(folder: string, location: string, offset: number, length: number): Uint8Array {
  checkExternalLocation(location);
  const path = resolve(folder, location);
  const refusal = (problem: string, facts?: object): EngineError =>
    new EngineError(`Cannot read external data ${location}: ${problem}`, {
      code: 'bad-graph',
      location,
      ...facts,
    });
  let file: number | undefined;
  try {
    const real = realpathSync(path);
    if (!isInside(realpathSync(folder), real))
      throw refusal(
        `it resolves to ${real}, outside the model's folder. Copy the file into the model's folder.`,
      );
    if (!statSync(real).isFile())
      throw refusal('it is a folder, pipe or device. Replace it with the weights file.');
    file = openSync(real, 'r');
    const { size } = fstatSync(file);
    if (offset + length > size)
      throw refusal(
        `the model needs ${length} bytes at offset ${offset}, but the file has ${size} bytes. ` +
          'Download or export the model again.',
        { size },
      );
    const bytes = new Uint8Array(length);
    readInto(file, bytes, offset);
    return bytes;
  } catch (error) {
    throw error instanceof EngineError ? error : diskError(error, "read the model's weights", path);
  } finally {
    if (file !== undefined) closeSync(file);
  }
}

/** A model on disk, and the tokenizer that goes with it. */
export interface ModelWithTokenizer {
  readonly model: Model;
  /** Absent where bytes are the tokens, or nobody chose. */
  readonly tokenizer: TokenizerSource | undefined;
}

/**
 * Reads both; a file or folder that has both is opened once. A checkpoint's matrices stay on disk, as `lazyGraphOf` has
 * them, and `partNeurons` add a part to it. Throws as `readModelFile` and `readTokenizer`.
 */
export function readModelWithTokenizer(
  path: string,
  choice: TokenizerChoice,
  onProgress?: (share: number) => void,
  partNeurons?: number,
): ModelWithTokenizer {
  if (!isCheckpoint(path)) return { tokenizer: readTokenizer(choice), model: readModelFile(path) };
  const checkpoint = openCheckpoint(path);
  return {
    tokenizer: choice === path ? checkpoint.tokenizer : readTokenizer(choice),
    model: lazyGraphOf(partNeurons ? addPart(checkpoint, partNeurons) : checkpoint, undefined, onProgress),
  };
}

/**
 * Reads an open model on disk (`@murmuration/models`), or an ONNX file with weights that lie beside it in its
 * folder. A location that leaves the folder, also by a symbolic link, and what is no file (reading a pipe would wait
 * for ever) are refused. Weights have the names that PyTorch knows them by. Throws `EngineError` `disk` or `bad-graph`,
 * `OnnxError`, `CheckpointError`.
 */
export function readModelFile(path: string): Model {
  if (isCheckpoint(path)) return graphOf(openCheckpoint(path));
  let bytes: Uint8Array;
  try {
    bytes = readFileSync(path);
  } catch (error) {
    throw diskError(error, 'read', path);
  }
  const folder = dirname(resolve(path));
  try {
    const external: ReadExternal = (location, offset, length) =>
      readExternal(folder, location, offset, length);
    return nameWeights(readModel(bytes, { external }));
  } catch (error) {
    if (!(error instanceof OnnxError) || error.code !== 'malformed') throw error;
    throw new OnnxError(
      `${path} is not an ONNX model: the file is ` +
        `${bytes.length === 0 ? 'empty' : 'truncated or in another format'} (${error.message}). ` +
        'Check the path, or export the model again.',
      error.facts,
      { cause: error },
    );
  }
}
