/** Files on disk or in a ZIP as the formats see them. */
import { statSync } from 'node:fs';
import { basename, dirname, resolve } from 'node:path';
import { decodeText, withoutCutLetter } from './encodings/decode-text.ts';
import type { AlignedFile, FormatOptions } from './formats/format.ts';
import { DiskFile } from './source/disk-file.ts';
import { type SourceFile, sourceOf } from './source/source-file.ts';
import { streamedSource, unpack } from './source/unpack.ts';
import { inArchive, type ZipMember } from './source/zip-archive.ts';
import { chunksOf } from './source/zip-member.ts';
import type { FileMark } from './text-taker.ts';
import type { Alignment } from './translations/aligned-files.ts';

export async function unpacked(
  file: DiskFile | ZipMember,
  path: string,
  signal?: AbortSignal,
  onRead: (end: number) => void = () => undefined,
): Promise<SourceFile> {
  const named = { name: basename(path), folder: dirname(resolve(path)) };
  const source = await (file instanceof DiskFile
    ? sourceOf({ ...named, head: file.head, parts: file, chunks: (start = 0) => file.chunks(start, signal) })
    : streamedSource(named, () => chunksOf(file, onRead, signal)));
  return await unpack(source, file.size);
}

/** The file, which may be in a ZIP, is open while it is used. Throws `LeftOut`, and the system's errors. */
export async function withSource<Result>(
  path: string | Buffer,
  use: (source: SourceFile) => Promise<Result>,
): Promise<Result> {
  const member = inArchive(String(path));
  const file = member && 'crc' in member ? member : new DiskFile(path);
  try {
    return await use(await unpacked(file, String(path)));
  } finally {
    if (file instanceof DiskFile) await file.close();
  }
}

/** By the file's beginning. Another release may guess otherwise, and so have other hashes of the same file. */
export const hasGuessedEncoding = (path: string): Promise<boolean> =>
  withSource(path, async ({ head, text }) => {
    let isGuessed = false;
    if (text) await decodeText(withoutCutLetter(head), () => (isGuessed = true));
    return isGuessed;
  });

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
