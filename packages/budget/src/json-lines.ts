/**
 * Append-only files of JSON lines, which several processes write. Each record is written between two line breaks, so a
 * complete one is followed by an empty line, and a torn write directly by the next record. Anything else is damage.
 */
import { existsSync, fstatSync, fsyncSync, readSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { flushFolderSync, withFreeFile } from '@murmuration/system';
import { BudgetError } from './errors.ts';

export interface LineFormat<Line> {
  isValid(value: Partial<Line>): boolean;
  /** What the owner does about a damaged line. */
  readonly remedy: string;
}

function parse<Line>(text: string, { isValid }: LineFormat<Line>): Line | undefined {
  try {
    const value = JSON.parse(text) as Line;
    return isValid(value as Partial<Line>) ? value : undefined;
  } catch {
    return undefined;
  }
}

/** The beginning of a record; a file system may fill the rest with zeros. */
const isPartial = (text: string): boolean => /^(\{[^\0]*(?<!\}))?\0*$/.test(text);

export class JsonLines<Line> {
  readonly #path: string;
  readonly #format: LineFormat<Line>;
  #bytesRead = 0;
  #linesRead = 0;

  constructor(path: string, format: LineFormat<Line>) {
    this.#path = path;
    this.#format = format;
  }

  /** The records since the last call; one without its line break is returned again. Throws `BudgetError` `disk` for damage. */
  read(): readonly Line[] {
    const bytes = this.#unread();
    const texts = bytes.toString('utf8').split('\n');
    const lines = texts.flatMap((text, index) => {
      if (text.trim() === '') return [];
      const line = parse(text, this.#format);
      if (line) return [line];
      if (isPartial(text) && texts[index + 1] !== '') return [];
      throw new BudgetError(
        `${this.#path}:${this.#linesRead + index + 1}: this line of the privacy account is damaged. ${this.#format.remedy}`,
        { code: 'disk', path: this.#path },
      );
    });
    this.#bytesRead += bytes.lastIndexOf('\n') + 1;
    this.#linesRead += texts.length - 1;
    return lines;
  }

  /** Durable when it returns. */
  append(lines: readonly Line[]): void {
    if (lines.length === 0) return;
    const isNew = !existsSync(this.#path);
    withFreeFile(this.#path, 'a', (file) => {
      writeFileSync(file, Buffer.from(lines.map((line) => `\n${JSON.stringify(line)}\n`).join('')));
      fsyncSync(file);
    });
    if (isNew) flushFolderSync(dirname(this.#path));
  }

  /** Appends those that the file lacks. */
  include(lines: readonly Line[]): void {
    const known = new Set(new JsonLines(this.#path, this.#format).read().map((line) => JSON.stringify(line)));
    this.append(lines.filter((line) => !known.has(JSON.stringify(line))));
  }

  #unread(): Buffer {
    if (!existsSync(this.#path)) return Buffer.alloc(0);
    return withFreeFile(this.#path, 'r', (file) => {
      const bytes = Buffer.alloc(Math.max(0, fstatSync(file).size - this.#bytesRead));
      return bytes.subarray(0, readSync(file, bytes, 0, bytes.length, this.#bytesRead));
    });
  }
}
