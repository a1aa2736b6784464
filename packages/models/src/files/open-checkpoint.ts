import { statSync } from 'node:fs';
import type { Checkpoint } from '../checkpoint.ts';
import { CheckpointError } from '../errors.ts';
import { openFolder } from './folder/open-folder.ts';
import { openGguf } from './gguf/open-gguf.ts';
import { isGguf } from './gguf/read-gguf.ts';
import { isReadableName, modelNameOf } from './model-name.ts';

/** Whether a path means an open model, and no ONNX file. */
export const isCheckpoint = (path: string): boolean =>
  isGguf(path) || statSync(path, { throwIfNoEntry: false })?.isDirectory() === true;

/**
 * Opens a model's folder of Hugging Face, or a GGUF file. Weights stay on disk until they are read.
 *
 * @throws CheckpointError
 * @throws TokenizerError where its tokenizer cannot be read
 */
export function openCheckpoint(path: string): Checkpoint {
  const found = statSync(path, { throwIfNoEntry: false });
  if (found?.isDirectory()) return openFolder(path);
  if (found?.isFile() && (isGguf(path) || !isPartOfFolder(path))) return named(openGguf(path), path);
  const problem = found ? 'it is a single file, not a whole model' : 'the path does not exist';
  throw new CheckpointError(
    `Cannot load a model from ${path}: ${problem}. Pass the model's folder or a .gguf file.`,
    {
      code: 'no-checkpoint',
      path,
    },
  );
}

/** The name goes to other peers and into model cards. */
const named = (checkpoint: Checkpoint, path: string): Checkpoint =>
  isReadableName(checkpoint.origin?.name)
    ? checkpoint
    : { ...checkpoint, origin: { ...checkpoint.origin, name: modelNameOf(path) } };

const isPartOfFolder = (path: string): boolean => /\.(safetensors|json|bin)$/.test(path);
