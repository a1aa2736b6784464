import { statSync } from 'node:fs';
import type { ModelHeader } from '../checkpoint.ts';
import { folderHeader } from './folder/open-folder.ts';
import { ggufHeader } from './gguf/open-gguf.ts';
import { ggufIn, isGguf, readGguf } from './gguf/read-gguf.ts';
import { openCheckpoint } from './open-checkpoint.ts';
import { type FileBytes, withFile } from './storage/file-bytes.ts';

/** The header of a GGUF file, of which only the beginning is read. Throws `CheckpointError`. */
export const ggufHeaderIn = (file: FileBytes): ModelHeader => ggufHeader(ggufIn(file));

/** The `general.description` of a GGUF file. Throws `CheckpointError`. */
export const ggufDescriptionOf = (path: string): string | undefined =>
  readGguf(path).metadata.optionalText('general.description');

/** As `openCheckpoint`, without the time that a tokenizer takes. */
export function readModelHeader(path: string): ModelHeader {
  const found = statSync(path, { throwIfNoEntry: false });
  if (found?.isDirectory()) return folderHeader(path);
  return found?.isFile() && isGguf(path) ? withFile(path, ggufHeaderIn) : openCheckpoint(path);
}
