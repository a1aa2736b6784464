/** Files on disk or in a ZIP as the formats see them. */
import { statSync } from 'node:fs';
import { basename, dirname, resolve } from 'node:path';
import type { AlignedFile, FormatOptions } from './formats/format.ts';
import type { FoundMember } from './selection/find-files.ts';
import { DiskFile } from './source/disk-file.ts';
import { type SourceFile, sourceOf } from './source/source-file.ts';
import { streamedSource, unpack } from './source/unpack.ts';
import { chunksOf } from './source/zip-member.ts';
import type { FileMark } from './text-taker.ts';
import type { Alignment } from './translations/aligned-files.ts';

export async function unpacked(
  file: DiskFile | FoundMember,
  path: string,
  signal: AbortSignal | undefined,
  onRead: (end: number) => void = () => undefined,
): Promise<SourceFile> {
  const named = { name: basename(path), folder: dirname(resolve(path)) };
  const source = await (file instanceof DiskFile
    ? sourceOf({ ...named, head: file.head, parts: file, chunks: (start = 0) => file.chunks(start, signal) })
    : streamedSource(named, () => chunksOf(file, onRead, signal)));
  return await unpack(source, file.size);
}

/** Opens the files of a parallel corpus. */
export class AlignedFiles {
  readonly #alignment: Alignment;
  readonly #opened: DiskFile[] = [];

  constructor(alignment: Alignment) {
    this.#alignment = alignment;
  }

  get marks(): NonNullable<FileMark['alignedWith']> {
    return [...this.#alignment.paths.values()].map((path) => {
      const { size, mtimeMs } = statSync(path);
      return { path: resolve(path), size, modifiedMs: mtimeMs };
    });
  }

  async open(signal: AbortSignal | undefined): Promise<FormatOptions['aligned']> {
    const { paths, columns, isNamed } = this.#alignment;
    const files: AlignedFile[] = [];
    for (const [suffix, path] of paths) {
      const file = new DiskFile(path);
      this.#opened.push(file);
      files.push({ suffix, language: columns.get(suffix), source: await unpacked(file, path, signal) });
    }
    return { files, isNamed };
  }

  async close(): Promise<void> {
    for (const file of this.#opened) await file.close();
  }
}
