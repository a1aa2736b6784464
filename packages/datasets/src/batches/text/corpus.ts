/** Texts of a peer as streams of tokens: what it trains on stays in its folder, what it only measures does not. */
import { existsSync, mkdirSync, mkdtempSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { type DataSettings, dataSettingsOf, EngineError } from '@murmuration/base';
import type { DocumentsReport, ReadingOptions } from '@murmuration/documents';
import { noText, readBeginning, readTexts } from '@murmuration/documents';
import { diskError, removeTree } from '@murmuration/system';
import type { Tokenizer } from '@murmuration/tokenizer';
import type { Units } from '../../corpus/choose-units.ts';
import type { Corpus, CorpusInit, ReadInto } from '../../corpus/corpus.ts';
import { createCorpus, recallCorpus } from '../../corpus/create-corpus.ts';
import { createUnitCorpus, recallUnitCorpus } from '../../corpus/create-unit-corpus.ts';
import { DataError, engineErrorOf } from '../../errors.ts';
import type { UnitCount } from '../../split/count-units.ts';
import type { ReadingProgress } from '../reports.ts';
import { unitFieldOf } from '../unit-samples.ts';

export interface TextCorpus extends Corpus<DocumentsReport | undefined> {
  /** Where they were asked for. */
  readonly units?: Units;
  readonly unitCount?: UnitCount;
}

export interface TextFiles extends DataSettings, Pick<ReadingOptions, 'isEvaluationSet'> {
  readonly paths: readonly string[];
  /** What counts as one where training is private: as in a guarantee of `@murmuration/privacy`. */
  readonly unit?: string | undefined;
  /** The run's: text that two peers have is held out by both. */
  readonly seed: string;
  readonly tokenizer: Tokenizer;
  /** Whether all of a conversation is learned, not its answers alone. */
  readonly learnsAll: boolean;
  /** As `CorpusInit.hasPassages`. */
  readonly hasPassages?: boolean | undefined;
  /** As `CorpusInit.split`. */
  readonly split?: CorpusInit['split'];
  /** Only so much is read, for a look at its beginning. */
  readonly bytesMax?: number | undefined;
  readonly onReading?: ((progress: ReadingProgress) => void) | undefined;
}

function engineError(error: unknown, paths: readonly string[]): unknown {
  if (!(error instanceof DataError)) return engineErrorOf(error);
  return new EngineError(
    `Cannot use ${paths.join(', ')}: ${error.message}`,
    { code: 'too-little-text', paths },
    { cause: error },
  );
}

const readerOf =
  (
    { paths, unit, bytesMax, isEvaluationSet, learnsAll, ...files }: TextFiles,
    onHeld?: (path: string) => void,
  ): ReadInto<DocumentsReport | undefined> =>
  async (taker, options) => {
    const how = {
      ...dataSettingsOf(files),
      isEvaluationSet,
      learnsAll,
      units: unit === undefined ? undefined : unitFieldOf(unit),
    };
    const report = await (bytesMax === undefined
      ? readTexts(paths, taker, { ...options, ...how })
      : readBeginning(paths, taker, { ...how, bytesMax }));
    const held = report?.left.find(({ code }) => code === 'locked');
    if (held) onHeld?.(held.path);
    if (report?.documents === 0) throw noText(paths, report.left);
    return report;
  };

/**
 * Reads what is new of some texts into a folder, and splits them. Throws `EngineError`: `bad-data-path`,
 * `too-little-text`, `too-much-text`, `disk-full`, `disk`.
 */
export async function readCorpus(directory: string, files: TextFiles, heldOut?: 0): Promise<TextCorpus> {
  const { seed, tokenizer, learnsAll, hasPassages, split, unit, onReading: onProgress } = files;
  const init: CorpusInit = { directory, seed, tokenizer, learnsAll, hasPassages, split, heldOut, onProgress };
  let heldFile: string | undefined;
  const read = readerOf(files, (path) => {
    heldFile = path;
  });
  try {
    return unit === undefined
      ? await createCorpus(init, read)
      : await createUnitCorpus({ ...init, unitField: unit }, read);
  } catch (error) {
    const failure = engineError(error, files.paths);
    if (!heldFile || !(failure instanceof EngineError)) throw failure;
    // With that file, the text may suffice.
    throw new EngineError(failure.message, { ...failure.facts, heldFile }, { cause: error });
  }
}

/** What `readCorpus` gave of these texts, if it read them last into this folder, and none has changed. */
export async function recallText(directory: string, files: TextFiles): Promise<TextCorpus | undefined> {
  const { seed, tokenizer, learnsAll, hasPassages, unit } = files;
  const init: CorpusInit = { directory, seed, tokenizer, learnsAll, hasPassages };
  try {
    return unit === undefined
      ? await recallCorpus(init, readerOf(files))
      : await recallUnitCorpus({ ...init, unitField: unit }, readerOf(files));
  } catch (error) {
    throw engineError(error, files.paths);
  }
}

const measuredPrefix = 'measured-';

/** Removes what a killed process has left of those. */
export function removeOnceRead(directory: string): void {
  if (!existsSync(directory)) return;
  for (const name of readdirSync(directory))
    if (name.startsWith(measuredPrefix)) removeTree(join(directory, name));
}

/** The same in a folder of its own, which is removed when the corpus is closed. */
export async function readCorpusOnce(directory: string, files: TextFiles, heldOut?: 0): Promise<TextCorpus> {
  const folder = temporaryFolder(directory);
  try {
    const corpus = await readCorpus(folder, files, heldOut);
    return {
      ...corpus,
      close() {
        corpus.close();
        removeTree(folder);
      },
    };
  } catch (error) {
    removeTree(folder);
    throw error;
  }
}

function temporaryFolder(directory: string): string {
  try {
    mkdirSync(directory, { recursive: true });
    return mkdtempSync(join(directory, measuredPrefix));
  } catch (error) {
    throw diskError(error, 'create a folder in', directory);
  }
}
