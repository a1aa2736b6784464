import { resolve } from 'node:path';
import {
  type DataSettings,
  dataSettingsOf,
  FactError,
  MiB,
  patternsOf,
  replacingFields,
  splitSeedOf,
} from '@murmuration/base';
import type { CheckedRun, ReadingProgress, TextsReport } from '@murmuration/datasets';
import type { TextTaker } from '@murmuration/documents';
import { type Owner, type Recipe, recipeOf } from '@murmuration/recipe';
import { readStore } from '@murmuration/store';
import { type Tokenizer, type Turn, withThinking } from '@murmuration/tokenizer';
import { RunError } from '../errors.ts';
import { runOf } from '../run-of.ts';
import { type ListedPassages, listPassages } from './list-passages.ts';
import { measureTexts } from './measure-texts.ts';
import { sourceAt, tokenizerOf } from './tokenizer-at.ts';

/** The options of `describeTexts`. */
export interface TextsOptions extends DataSettings {
  /** Files and folders, or patterns such as `texts/*.md`. */
  readonly paths: readonly string[];
  /** The folder of a run, whose tokens are counted. */
  readonly directory?: string | undefined;
  /** Or the path of a `tokenizer.json`, or of the folder that has it. Without both, bytes are the tokens. */
  readonly tokenizer?: string | undefined;
  /** The unit of a privacy guarantee, by which records are grouped and counted. By default that of the folder's peer. */
  readonly unit?: string | undefined;
  /** Whether to list all that `memorize` could teach. */
  readonly passages?: boolean | undefined;
  /** Called often enough for a progress bar. */
  onProgress?(progress: ReadingProgress): void;
}

/** A report on text data; `training` depends on the context length, so it requires a run's data directory. */
export interface DescribedTexts extends TextsReport, Partial<ListedPassages> {
  /** The paths of the files that are read. */
  readonly read: readonly string[];
  /** What a peer would warn of when it starts. */
  readonly warnings: readonly string[];
  /** If the data become study material: its size, and a few samples. */
  readonly study?: {
    readonly passages: number;
    readonly conversations: number;
    readonly samples: readonly (readonly Turn[])[];
  };
  /** The choice in the options, or else that of the folder's peer. */
  readonly memorize?: boolean;
  /** Why a peer would refuse to start with these data. */
  readonly refusal?: string;
}

/** So much text is split as a peer would, which takes room on the disk and as much time again. */
const checkedBytesMax: number = 16 * MiB;

const studySamples = 3;

/** How much of a conversation is shown. */
const shownCharacters = 400;

interface Reader {
  /** The patterns and columns with which the peer would read the paths. */
  readonly settings?: DataSettings;
  /** Why its start would be refused. */
  readonly lapses?: readonly string[];
  readonly weights?: number | undefined;
  /** With the overrides of the folder's run and peer. */
  readonly lossOf?: (owner: Owner) => Recipe['loss'];
  readonly memorize?: boolean | undefined;
  readonly tokenizer: Tokenizer;
  readonly run?: CheckedRun;
  /** Of a peer that trains with differential privacy. */
  readonly unit?: string | undefined;
}

async function readerOf(directory: string, given: TextsOptions): Promise<Reader> {
  const { paths } = given;
  return readStore(directory, async (store) => {
    const { run, runId } = await runOf(store);
    const { data } = run;
    if (data.kind !== 'text')
      throw new RunError(`The run in ${directory} trains on ${data.kind}, not on text.`, {
        code: 'not-text',
        kind: data.kind,
      });
    const { openRunTokenizer, withLearnedPrompts } = await import('@murmuration/datasets');
    const { doubtInWords, followColumns, leftOutWarnings, savedConfig, settledPatterns, skippedFiles } =
      await import('@murmuration/peer');
    const tokenizer = openRunTokenizer(
      data,
      data.tokenizer === 'bytes' ? undefined : store.blobPath(data.tokenizer.file),
    );
    const graph = await store.getBlob(run.model.graph);
    const chosen = {
      ...dataSettingsOf(given),
      ...replacingFields(given),
      data: paths.map((path) => resolve(path)),
    };
    const { columns = {}, problem } = await followColumns(store, chosen);
    const saved = savedConfig(store);
    const patterns = settledPatterns(chosen, saved);
    const { skipped, doubtful } = await skippedFiles(store, { ...saved, ...chosen, ...columns, ...patterns });
    const { exclude } = patternsOf({ exclude: skipped }, patterns);
    return {
      tokenizer: run.partOf ? withLearnedPrompts(tokenizer) : tokenizer,
      run: { runId, splitSeed: splitSeedOf({ run, runId }), data, graph },
      lapses: problem
        ? [problem]
        : [...leftOutWarnings(store, { ...chosen, ...patterns }), ...doubtful.slice(0, 1).map(doubtInWords)],
      settings: { ...dataSettingsOf(columns), ...patternsOf(given, saved), exclude },
      weights: run.model.frozen?.values,
      lossOf: (owner) => recipeOf(run, { ...saved, ...owner }, { hasLossMask: true }).loss,
      memorize: saved.memorize,
      unit: saved.privacy?.unit,
    };
  });
}

/** With thinking as `murmur train` would choose it. */
async function tokenizerFor(options: TextsOptions): Promise<Tokenizer> {
  const source = await sourceAt(options.tokenizer);
  // The reading that follows reports what is wrong with the files.
  const measure = withThinking(source, true) && (await measureTexts(options).catch(() => undefined));
  return tokenizerOf(source, measure?.thinking);
}

async function check(
  options: TextsOptions,
  { tokenizer, run, unit, weights, lossOf }: Reader,
  bytes: number,
): Promise<Pick<DescribedTexts, 'training' | 'study' | 'warnings' | 'refusal'>> {
  const { checkTexts, readStudy, reportAsStudied } = await import('@murmuration/datasets');
  const isWhole = bytes <= checkedBytesMax;
  const bytesMax = isWhole ? undefined : checkedBytesMax;
  const ofPart = (text: string): string =>
    isWhole ? text : `In the first ${checkedBytesMax / MiB} MiB: ${text}`;
  try {
    const files = {
      ...dataSettingsOf(options),
      paths: options.paths,
      tokenizer,
      unit,
      bytesMax,
    };
    const loss = lossOf?.({ memorize: options.memorize, unit });
    const asText = await checkTexts(files, run, loss);
    const context = run?.data.context ?? Number.POSITIVE_INFINITY;
    const { material, warnings = [] } =
      (loss?.studyMaterial ?? unit === undefined) ? await readStudy({ ...files, context, weights }) : {};
    const study = material && {
      passages: material.passages,
      conversations: material.conversations,
      samples: Array.from({ length: studySamples }, (_, position) => material.turnsAt('show', position)),
    };
    const training = study ? reportAsStudied(asText, study) : asText;
    return {
      ...(run && isWhole && { training }),
      ...(study && { study }),
      warnings: [...training.warnings.map(ofPart), ...warnings],
    };
  } catch (error) {
    if (!(error instanceof FactError) || !['too-little-text', 'bad-privacy'].includes(error.code))
      throw error;
    return isWhole ? { warnings: [], refusal: error.message } : { warnings: [ofPart(error.message)] };
  }
}

/** How a conversation is learned: answers stand between » and «, and the rest is only read. */
const markedText = (tokenizer: Tokenizer, turns: readonly Turn[]): string =>
  (tokenizer.arrange?.(turns) ?? [])
    .map(({ tokens, isLearned }) => (isLearned ? `»${tokenizer.decode(tokens)}«` : tokenizer.decode(tokens)))
    .join('');

async function read(
  options: TextsOptions,
  { tokenizer, unit, run }: Reader,
): Promise<TextsReport & Pick<DescribedTexts, 'read'>> {
  const { countTokens, createPace, UnitCounter, unitFieldOf, learnsAllIn } = await import(
    '@murmuration/datasets'
  );
  const { readTexts } = await import('@murmuration/documents');
  const secondsLeft = createPace();
  const tokens = countTokens(tokenizer);
  let beginning = '';
  const units = unit === undefined ? undefined : new UnitCounter(unit);
  const kept: string[] = [];
  const taker: TextTaker = {
    recall: tokens.recall,
    take(piece) {
      if (piece.turns) beginning ||= markedText(tokenizer, piece.turns).slice(0, shownCharacters);
      units?.take(piece);
      return tokens.take(piece);
    },
    keep(file) {
      kept.push(file.path);
      units?.keep();
      return tokens.keep(file);
    },
    drop(double) {
      units?.drop();
      tokens.drop(double);
    },
  };
  const report = await readTexts(options.paths, taker, {
    ...dataSettingsOf(options),
    learnsAll: learnsAllIn(run),
    units: unit === undefined ? undefined : unitFieldOf(unit),
    onProgress: (done) => options.onProgress?.({ ...done, secondsLeft: secondsLeft(done) }),
  });
  return {
    ...report,
    read: kept,
    ...(beginning !== '' && { beginning }),
    ...(unit !== undefined && units && { unitCount: { unit, ...units.count } }),
  };
}

/**
 * Reports which text a peer would train on, and which files it would skip and why. Throws `TokenizerError`,
 * `DocumentsError` for a missing path, and `RunError` `no-store` or `not-text` if the data directory has no text run.
 */
export async function describeTexts(given: TextsOptions): Promise<DescribedTexts> {
  const { directory } = given;
  const found: Reader =
    directory === undefined ? { tokenizer: await tokenizerFor(given) } : await readerOf(directory, given);
  const options = { ...given, ...patternsOf(given), ...found.settings };
  const reader = { ...found, unit: options.unit ?? found.unit };
  const { memorize = found.memorize } = options;
  try {
    const report = await read(options, reader);
    const checked =
      report.documents > 0 ? await check({ ...options, memorize }, reader, report.bytes) : { warnings: [] };
    return {
      ...report,
      ...checked,
      ...(options.passages &&
        (await listPassages(options.paths, {
          ...dataSettingsOf(options),
          units: reader.unit === undefined ? undefined : { field: reader.unit, isOptional: true },
        }))),
      ...(memorize !== undefined && { memorize }),
      warnings: [...new Set([...(found.lapses ?? []), ...checked.warnings, ...(report.warnings ?? [])])],
    };
  } catch (error) {
    if (!(error instanceof FactError) || error.code !== 'no-unit') throw error;
    return { ...(await read(options, { ...reader, unit: undefined })), warnings: [], refusal: error.message };
  }
}
