/**
 * What the owner allows the peer of a folder, in the folder's file `limits`. It can be written while the peer runs, which
 * then keeps to it within a second, and the peer itself writes what it is told by the program that runs it.
 */
import { join } from 'node:path';
import { describeIssues } from '@murmuration/base';
import { type ChangingText, changingText, writeWholeFile } from '@murmuration/files';
import { z } from 'zod';
import { limitsFileBytesMax } from '../defaults.ts';
import { PeerError } from '../errors.ts';
import { limitsSchema, type PeerLimits } from './peer-limits.ts';

export interface OwnersWish {
  readonly limits: PeerLimits;
  /** Whether the owner has told the peer to train nothing until told otherwise. */
  readonly paused: boolean;
}

const pathIn = (directory: string): string => join(directory, 'limits');

const wishSchema: z.ZodType<OwnersWish> = z.object({ limits: limitsSchema, paused: z.boolean() });

/** Tells the folder's peer, at once if it runs. Throws `PeerError` `bad-settings` for limits that are none. */
export function writeWish(directory: string, wish: OwnersWish): void {
  const checked = wishSchema.safeParse(wish);
  if (!checked.success)
    throw new PeerError(`Invalid limits: ${describeIssues(checked.error, wish)}`, {
      code: 'bad-settings',
      issues: checked.error.issues,
    });
  const path = pathIn(directory);
  writeWholeFile(path, JSON.stringify(checked.data), { temporary: `${path}.tmp`, mode: 0o600 });
}

/** The owner's wish, each time that it has changed. A file that holds none counts as no change. */
export class WishFile {
  readonly #text: ChangingText;

  constructor(directory: string) {
    this.#text = changingText(pathIn(directory), limitsFileBytesMax);
  }

  read(): OwnersWish | undefined {
    try {
      const text = this.#text.read();
      return text === undefined ? undefined : wishSchema.safeParse(JSON.parse(text)).data;
    } catch (error) {
      const isAbsent = (error as NodeJS.ErrnoException).code === 'ENOENT';
      if (isAbsent || error instanceof SyntaxError || error instanceof RangeError) return undefined;
      throw error;
    }
  }
}

/** What the owner of a folder wants; `undefined` where nobody has said anything. */
export const readWish = (directory: string): OwnersWish | undefined => new WishFile(directory).read();
