/**
 * What a site has drawn noise for. It is saved before it leaves, and sent again whenever it is needed: two draws for the same
 * data would average their noise away. Replacing or withdrawing sums needs the old ones, too.
 */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { decodeCbor, EngineError, encodeCbor } from '@murmuration/base';
import { tagOf } from '@murmuration/delta';
import { saveFile, whenFreeSync } from '@murmuration/system';
import { probeDrawsMax } from '../defaults.ts';

export interface Draw {
  /** The digest of the rows, and the revision of their files. */
  readonly data: string;
  readonly revision: string;
  /** The noise multiplier. */
  readonly noise: number;
  readonly sums: Float32Array;
  readonly tag: Float32Array;
  /** Of the validation split, oldest first, each with the name of the head that it measures. */
  readonly curves: readonly { readonly head: string; readonly values: readonly number[] }[];
}

type SavedDraw = Omit<Draw, 'sums' | 'tag'> & { readonly sums: Uint8Array };

/** Backups name it, too. */
const drawsFile = 'class-sums';

function drawOf(saved: SavedDraw): Draw {
  const sums = new Float32Array(new Uint8Array(saved.sums).buffer);
  return { ...saved, sums, tag: tagOf(sums) };
}

export class Draws {
  readonly #path: string;
  #all: readonly Draw[] = [];

  /** Throws `EngineError` `disk` for a damaged file. */
  constructor(directory: string) {
    const path = join(directory, drawsFile);
    this.#path = path;
    if (!existsSync(path)) return;
    const bytes = whenFreeSync(() => readFileSync(path));
    try {
      this.#all = (decodeCbor(bytes) as readonly SavedDraw[]).map(drawOf);
    } catch (error) {
      throw new EngineError(
        `Cannot read this peer's class sums: ${path} is damaged. Restore it from a backup, or delete it: ` +
          'the sums that were sent then stay in the model, and cannot be updated or withdrawn.',
        { code: 'disk', path },
        { cause: error },
      );
    }
  }

  /** Oldest first. */
  get all(): readonly Draw[] {
    return this.#all;
  }

  /** Adds a draw, or replaces the one of the same sums. Durable when it returns. */
  put(draw: Draw): void {
    const all = [...this.#all.filter(({ sums }) => sums !== draw.sums), draw].slice(-probeDrawsMax);
    const saved = all.map(
      ({ tag: _, sums, ...rest }): SavedDraw => ({ ...rest, sums: new Uint8Array(sums.buffer) }),
    );
    saveFile(this.#path, encodeCbor(saved));
    this.#all = all;
  }
}
