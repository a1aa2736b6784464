import type { FileHandle } from 'node:fs/promises';
import { MiB, otherFormat } from '@murmuration/base';
import { RunError } from '../../errors.ts';
import { type BackupFacts, backupFormat, factsName, mayHold, sealName } from './backup-format.ts';
import { Seal } from './seal.ts';
import { paddingAfter, readTarHeader, type TarEntry, tarBlockBytes } from './tar-header.ts';

const pieceBytes: number = 1 * MiB;
/** The facts list every excluded path. */
const factsBytesMax: number = 64 * MiB;

/** Reads a backup from its beginning to its end, and checks what it reads. */
export class BackupReader {
  readonly #path: string;
  readonly #file: FileHandle;
  readonly #signal: AbortSignal | undefined;
  readonly #seal = new Seal();
  #at = 0;

  constructor(path: string, file: FileHandle, signal: AbortSignal | undefined) {
    this.#path = path;
    this.#file = file;
    this.#signal = signal;
  }

  damaged(): RunError {
    return this.#refuse('the backup is damaged');
  }

  async facts(): Promise<BackupFacts> {
    const header = new Uint8Array(tarBlockBytes);
    const { bytesRead } = await this.#file.read(header, 0, header.length, 0);
    const entry = bytesRead === header.length ? readTarHeader(header) : undefined;
    if (entry?.name !== factsName || entry.size > factsBytesMax)
      throw new RunError(`${this.#path} is not a backup. Pass a file written by \`murmur backup\`.`, {
        code: 'bad-file',
        path: this.#path,
      });
    await this.#read(tarBlockBytes);
    const pieces: Uint8Array[] = [];
    await this.contents(entry, async (piece) => {
      pieces.push(piece);
    });
    let facts: BackupFacts & { readonly format: number };
    try {
      facts = JSON.parse(Buffer.concat(pieces).toString());
    } catch {
      throw this.damaged();
    }
    if (facts.format !== backupFormat)
      throw new RunError(otherFormat(this.#path, facts.format, backupFormat), {
        code: 'bad-file',
        path: this.#path,
      });
    return facts;
  }

  /** The next file; `undefined` after the last one, when all was as it was written. */
  async next(): Promise<TarEntry | undefined> {
    const header = await this.#read(tarBlockBytes, false);
    const entry = readTarHeader(header);
    if (!entry) throw this.damaged();
    if (entry.name !== sealName) {
      if (!mayHold(entry.name)) throw this.damaged();
      this.#seal.add(header);
      return entry;
    }
    const text = `${this.#seal.close()}\n`;
    const rest = Buffer.alloc(entry.size + paddingAfter(entry.size) + 2 * tarBlockBytes);
    rest.write(text, 'latin1');
    const isSealed = entry.size === text.length && rest.equals(await this.#read(rest.length, false));
    if (!isSealed || (await this.#file.stat()).size !== this.#at) throw this.damaged();
    return undefined;
  }

  async contents({ size }: TarEntry, take: (piece: Uint8Array) => Promise<void>): Promise<void> {
    for (let left = size; left > 0; left -= pieceBytes)
      await take(await this.#read(Math.min(left, pieceBytes)));
    await this.#read(paddingAfter(size));
  }

  async #read(length: number, isSealed = true): Promise<Uint8Array> {
    this.#signal?.throwIfAborted();
    const bytes = new Uint8Array(length);
    for (let filled = 0; filled < length;) {
      const { bytesRead } = await this.#file.read(bytes, filled, length - filled, this.#at);
      if (bytesRead === 0) throw this.#refuse(`the backup is truncated after ${this.#at} bytes`);
      filled += bytesRead;
      this.#at += bytesRead;
    }
    if (isSealed) this.#seal.add(bytes);
    return bytes;
  }

  #refuse(problem: string): RunError {
    return new RunError(
      `${this.#path}: ${problem}. Copy it again from the original, or use another backup.`,
      { code: 'bad-file', path: this.#path },
    );
  }
}
