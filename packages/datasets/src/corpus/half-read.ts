/** A file of which a part has been read: the next process makes tokens of the rest only. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { FileMark } from '@murmuration/documents';
import { removeTree, throwIfHeld, writeWholeFile } from '@murmuration/system';
import { diskError } from '../errors.ts';
import type { Ends, SplitColumn } from './column.ts';
import type { WriterState } from './file-writer.ts';

export interface HalfRead<Name extends string = SplitColumn> {
  readonly mark: FileMark;
  /** Where its parts of the columns begin, and how far they go. */
  readonly starts: Ends<Name>;
  readonly ends: Ends<Name>;
  readonly writer: WriterState;
}

const pathIn = (directory: string): string => join(directory, 'half-read.json');

/** What the last process noted, if it is whole. */
export function readHalfRead<Name extends string>(directory: string): HalfRead<Name> | undefined {
  try {
    return JSON.parse(readFileSync(pathIn(directory), 'utf8')) as HalfRead<Name>;
  } catch (error) {
    throwIfHeld(error, pathIn(directory));
    return undefined;
  }
}

export function writeHalfRead<Name extends string>(directory: string, half: HalfRead<Name>): void {
  const path = pathIn(directory);
  try {
    writeWholeFile(path, JSON.stringify(half), { temporary: `${path}.partial`, isFlushed: false });
  } catch (error) {
    throw diskError(error, 'write', path);
  }
}

export const removeHalfRead = (directory: string): void => removeTree(pathIn(directory));
