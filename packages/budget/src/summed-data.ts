/** Which data have entered the exact sums of secure aggregation, and with which sites. */
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { namesOf, overlapWith } from './data-paths.ts';
import { diskError } from './errors.ts';
import { JsonLines } from './json-lines.ts';
import { keepSketch, readSketch, type Sketch, versionsIn } from './sketch-files.ts';

interface Use {
  readonly run: string;
  readonly peer: string;
  /** Sorted. */
  readonly sites: readonly string[];
  /** Of the encoded rows, in hex. */
  readonly digest: string;
  readonly paths: readonly string[];
}

/** All methods throw `BudgetError` `disk`. */
export class SummedData {
  readonly #folder: string;

  constructor(ledger: string) {
    this.#folder = join(ledger, 'summed');
  }

  digestIn(run: string, peer: string): string | undefined {
    return this.#uses()
      .read()
      .find((use) => use.run === run && use.peer === peer)?.digest;
  }

  /** Another run on these or overlapping data. Even the same rows conflict: each run has its own validation split. */
  conflictWith({ run, digest, paths }: Use, sharesContents: (known: Sketch) => boolean): Use | undefined {
    const others = this.#uses()
      .read()
      .filter((use) => use.run !== run);
    const overlaps = overlapWith(paths);
    return others.findLast(
      (use) =>
        use.digest === digest ||
        use.paths.some(overlaps) ||
        versionsIn(join(this.#folder, use.digest)).some((file) => sharesContents(readSketch(file))),
    );
  }

  /** Durable when it returns. */
  note(use: Use, sketch: Sketch): void {
    const folder = join(this.#folder, use.digest);
    try {
      mkdirSync(folder, { recursive: true, mode: 0o700 });
      keepSketch(folder, sketch);
      this.#uses().include([{ ...use, paths: namesOf(use.paths) }]);
    } catch (error) {
      throw diskError(error, this.#folder);
    }
  }

  #uses(): JsonLines<Use> {
    return new JsonLines<Use>(join(this.#folder, 'uses'), {
      isValid: ({ sites, paths, digest }) =>
        Array.isArray(sites) && Array.isArray(paths) && typeof digest === 'string',
      remedy: "Delete the line. The next start of that run's peer restores it.",
    });
  }
}
