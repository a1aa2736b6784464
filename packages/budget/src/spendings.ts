/**
 * What was spent, as a file that only grows: a line for each charge, which has a name of its own. So two files of the
 * same collection are put together by the names, and processes that write at the same time lose nothing.
 */
import { closeSync, existsSync, fstatSync, fsyncSync, openSync, readSync, writeSync } from 'node:fs';
import { dirname } from 'node:path';
import { flushFolderSync } from '@murmuration/files';

export interface Spending {
  readonly name: string;
  readonly unit: string;
  /** Present where the data had a `largestGroup`. */
  readonly isGrouped?: true;
  readonly rate: number;
  readonly noise: number;
  readonly steps: number;
  /** Where this was no training but a noisy count of the units: its result. */
  readonly count?: number;
}

/** A line that a dying machine wrote in part was never counted on. */
function readLine(line: string): Spending | undefined {
  try {
    return line ? (JSON.parse(line) as Spending) : undefined;
  } catch {
    return undefined;
  }
}

export class Spendings {
  readonly #path: string;
  readonly #known = new Map<string, Spending>();
  #readTo = 0;

  constructor(path: string) {
    this.#path = path;
    this.readOn();
  }

  get all(): Iterable<Spending> {
    return this.#known.values();
  }

  has({ name }: Spending): boolean {
    return this.#known.has(name);
  }

  /** Reads what others have written since. Gives what is new. */
  readOn(): readonly Spending[] {
    if (!existsSync(this.#path)) return [];
    const file = openSync(this.#path, 'r');
    try {
      const bytes = Buffer.alloc(Math.max(0, fstatSync(file).size - this.#readTo));
      const length = readSync(file, bytes, 0, bytes.length, this.#readTo);
      // Each line ends with a break: what stands behind the last one may still be written.
      const end = bytes.lastIndexOf('\n', length - 1) + 1;
      this.#readTo += end;
      const found = bytes.toString('utf8', 0, end).split('\n').map(readLine);
      const fresh = found.filter((each): each is Spending => each !== undefined && !this.has(each));
      for (const each of fresh) this.#known.set(each.name, each);
      return fresh;
    } finally {
      closeSync(file);
    }
  }

  /** Durable when it returns. */
  add(spendings: readonly Spending[]): void {
    if (spendings.length === 0) return;
    const isNew = !existsSync(this.#path);
    const file = openSync(this.#path, 'a', 0o600);
    try {
      // It may stand behind half a line.
      writeSync(file, `\n${spendings.map((each) => JSON.stringify(each)).join('\n')}\n`);
      fsyncSync(file);
    } finally {
      closeSync(file);
    }
    if (isNew) flushFolderSync(dirname(this.#path));
    for (const each of spendings) this.#known.set(each.name, each);
  }
}
