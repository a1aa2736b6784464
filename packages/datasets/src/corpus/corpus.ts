/**
 * A peer's text as token files on disk, split into what it trains on and what it measures with. Text of any size comes
 * in pieces and takes the same memory; files that have not changed are not read again.
 *
 * @example
 * const corpus = await createCorpus({ directory: 'my-peer/texts', seed: runId, tokenizer: byteTokenizer }, (taker, options) =>
 *   readTexts(['texts'], taker, options),
 * );
 * const sampler = createSampler(corpus.training, { context: 128, batch: 8, seed: peerId });
 */

import type { TextTaker } from '@murmuration/documents';
import type { Tokenizer } from '@murmuration/tokenizer';
import type { UnitCount } from '../split/count-units.ts';
import type { Units } from './choose-units.ts';
import type { FilesRead } from './reading-pace.ts';
import type { Streams } from './stored-stream.ts';
import type { Split } from './take-split.ts';

/** How far a reading is. */
export interface CorpusProgress extends FilesRead {
  /** Absent until the pace is known. */
  readonly secondsLeft: number | undefined;
}

export interface CorpusInit {
  /** Where the tokens are kept: a folder that has nothing else in it. Made if missing. */
  readonly directory: string;
  /** Decides what is held out; all that is read with another seed or tokenizer is forgotten. */
  readonly seed: string;
  readonly tokenizer: Tokenizer;
  /** Share of the text that is held out, in [0, 1); 0.1 by default. */
  readonly heldOut?: number | undefined;
  /** That of another corpus, for some of its files: they are split as they are there. */
  readonly split?: Split | undefined;
  /** Whether all of a conversation is predicted, not its answers alone. */
  readonly learnsAll?: boolean | undefined;
  /**
   * Whether each sentence or record of a small text is a sample of its own, beside the windows. A pretrained model then
   * also learns a fact where a prompt begins with it.
   */
  readonly hasPassages?: boolean | undefined;
  /** Told every second, and at the end; never where all is done by then. */
  readonly onProgress?: ((progress: CorpusProgress) => void) | undefined;
}

/** Reads all texts into `taker`, as `readTexts` does. */
export type ReadInto<Report> = (
  taker: TextTaker,
  options: { readonly signal: AbortSignal; onProgress(read: FilesRead): void },
) => Promise<Report>;

export interface Corpus<Report> extends Streams {
  /** What decided the sides; absent of units, where nothing but the seed does. */
  readonly split?: Split;
  /** What `read` gave. */
  readonly report: Report;
  /** Files of earlier readings that are gone now; told once. */
  readonly missing: readonly string[];
}

export interface UnitCorpusInit extends CorpusInit {
  /** Of records: those with the same value in this field are one unit. A text without a value is one by itself. */
  readonly unitField?: string | undefined;
}

/** Text of which each unit is trained on as a whole, or held out. */
export interface UnitCorpus<Report> extends Corpus<Report> {
  /** Those in `training`. */
  readonly units: Units;
  /** Of both sides. */
  readonly unitCount: UnitCount;
}
