import { CheckpointError } from '../../errors.ts';
import type { FileBytes } from './file-bytes.ts';

const pointerStart = 'version https://git-lfs';

/**
 * Git without its extension for large files leaves small texts in their places.
 *
 * @throws CheckpointError `bad-checkpoint` if this is one
 */
export function checkPointer(file: FileBytes): void {
  const start = new Uint8Array(Math.min(pointerStart.length, file.size));
  file.read(0, start);
  if (new TextDecoder('latin1').decode(start) !== pointerStart) return;
  throw new CheckpointError(
    `${file.path} is a Git LFS pointer, not the file itself. ` +
      'Run this in its folder: git lfs install && git lfs pull',
    { code: 'bad-checkpoint', path: file.path },
  );
}
