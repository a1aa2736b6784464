import { basename } from 'node:path';
import { problemOfFields, textSettingsOf, withHint } from '@murmuration/base';
import { columnExamples } from './column-examples.ts';
import { Findings, Withheld } from './content/findings.ts';
import { Ambiguous, DocumentsError, reasonOf, TakerFailed, WithoutUnit } from './errors.ts';
import { checkSent } from './formats/mail.ts';
import type { ReadingOptions } from './formats/reading.ts';
import { isTooMany, RowCheck } from './formats/row-check.ts';
import { AlignedFiles, unpacked } from './open-files.ts';
import { Progress } from './progress.ts';
import { readFile, readFolder } from './read-file.ts';
import type { DocumentsReport, Repair } from './report.ts';
import { ReportWriter } from './report-writer.ts';
import { type FoundFile, type FoundMember, isFilePath, pathOfFound } from './selection/find-files.ts';
import { type FoundTexts, findTexts } from './selection/find-texts.ts';
import { DiskFile } from './source/disk-file.ts';
import type { SlackFolder } from './source/slack-folder.ts';
import type { FileMark, ReadFile, TextTaker } from './text-taker.ts';
import { type Alignment, alignmentsOf } from './translations/aligned-files.ts';

const badRowsMaxOf = ({ units, badRowsMax }: ReadingOptions): number | undefined => (units ? 1 : badRowsMax);

type OpenFile = DiskFile | FoundMember | SlackFolder;

interface Opening {
  readonly name: string;
  readonly isIncluded: boolean;
  readonly rows: RowCheck;
  readonly aligned: AlignedFiles | undefined;
  /** Is told how far a file of a ZIP was read. */
  onRead(end: number): void;
}

/** Gives what the taker recalls of a file, or else hands it all texts of the file. */
async function recallOrRead(
  file: OpenFile,
  { name, isIncluded, rows, aligned, onRead }: Opening,
  taker: TextTaker,
  { units, signal, ...settings }: ReadingOptions,
): Promise<ReadFile> {
  const badRowsMax = badRowsMaxOf({ ...settings, units });
  const isTrainedOn = !settings.isAsReleased && !settings.isEvaluationSet;
  const text = { ...(!isTrainedOn && { sentMail: false }), ...textSettingsOf(settings) };
  const mark: FileMark = {
    path: name,
    size: file.size,
    modifiedMs: file.modifiedMs,
    ...text,
    ...(isIncluded && { isIncluded }),
    ...(aligned && { alignedWith: aligned.marks }),
  };
  const recalled = taker.recall(mark);
  if (recalled && !(recalled.skipped && isTooMany(recalled.skipped, badRowsMax))) return recalled;
  const options = {
    ...text,
    units,
    signal,
    learnsAll: isTrainedOn && settings.learnsAll,
    isStudied: settings.isStudied,
    isSurveyed: settings.isSurveyed,
    rows,
    isAsReleased: settings.isAsReleased,
    findings: new Findings(mark.isIncluded ?? settings.isAsReleased, {
      contact: text.contactDetails,
      credential: settings.keepsCredentials,
    }),
  };
  if ('names' in file) return await readFolder(file, mark, taker, options);
  const source = await unpacked(file, name, signal, onRead);
  if (text.sentMail !== false) checkSent(source);
  return await readFile(source, mark, taker, {
    ...options,
    fileName: source.name,
    aligned: await aligned?.open(signal),
  });
}

/** Reads file after file, and knows what texts there were. */
class Reading {
  readonly report: ReportWriter;
  fitsLanguages = false;
  readonly #found: FoundTexts;
  readonly #taker: TextTaker;
  readonly #options: ReadingOptions;
  readonly #progress: Progress;
  readonly #alignments: ReadonlyMap<string, Alignment>;
  /** Paths by the digests of their texts. */
  readonly #known = new Map<string, string>();

  constructor(found: FoundTexts, taker: TextTaker, options: ReadingOptions) {
    this.report = new ReportWriter(found.left);
    this.#found = found;
    const paths = options.isAsReleased ? [] : found.files.filter((file) => typeof file === 'string');
    this.#alignments = alignmentsOf(paths, options.languages);
    this.#taker = taker;
    this.#options = options;
    this.#progress = new Progress(found.files.length, found.bytes, options.onProgress);
  }

  /** Throws the signal's reason, and what the taker throws. */
  async add(path: FoundFile): Promise<void> {
    const isFile = isFilePath(path);
    const name = pathOfFound(path);
    const isIncluded = this.#found.isIncluded(name, !isFile && 'names' in path);
    const onRead = (bytes: number): void => this.#progress.reach(bytes);
    const rows = new RowCheck(badRowsMaxOf(this.#options));
    const alignment = this.#alignments.get(name);
    const aligned = alignment && new AlignedFiles(alignment);
    let file: OpenFile | undefined;
    try {
      file = isFile ? new DiskFile(path, onRead) : path;
      const read = await recallOrRead(
        file,
        { name, isIncluded, rows, aligned, onRead },
        this.#taker,
        this.#options,
      );
      this.fitsLanguages ||= read.fitsLanguages === true;
      this.#keep(read, name, await this.#repairOf(name, rows));
    } catch (error) {
      const { signal } = this.#options;
      if (error instanceof TakerFailed && !signal?.aborted) throw error.cause;
      if (error instanceof WithoutUnit)
        throw new DocumentsError(`Cannot use ${name}: ${error.message}`, { code: 'no-unit', path: name });
      this.fitsLanguages ||= rows.fitsLanguages;
      this.#taker.drop();
      signal?.throwIfAborted();
      this.report.leave(name, reasonOf(error), await this.#repairOf(name, rows, error));
      if (error instanceof Withheld) this.report.addFindings(name, error);
    } finally {
      if (file instanceof DiskFile) await file.close();
      await aligned?.close();
    }
    await this.#progress.finish(file?.size ?? 0);
  }

  async #repairOf(path: string, { sample = [] }: RowCheck, error?: unknown): Promise<Repair | undefined> {
    if (!this.#options.isSurveyed || error instanceof Withheld) return undefined;
    const columns = await columnExamples(sample, basename(path));
    if (columns.length === 0) return undefined;
    return { columns, ...(error instanceof Ambiguous && { question: error.question }) };
  }

  #keep(file: ReadFile, name: string, repair: Repair | undefined): void {
    const read = repair?.columns ? { ...file, columns: repair.columns } : file;
    const double = this.#options.units ? undefined : this.#known.get(read.digest);
    this.#known.set(read.digest, double ?? name);
    try {
      if (double === undefined) this.report.add(read, this.#taker.keep(read));
      else {
        this.#taker.drop(read);
        this.report.leave(
          name,
          { reason: `same text as ${double}`, code: 'duplicate', copyOf: double },
          repair,
        );
      }
    } catch (cause) {
      throw new TakerFailed('', { cause });
    }
  }
}

/**
 * Reads all text in files and folders into `taker`, one file after another, in memory that does not grow with them.
 * What holds no text is left out, with the reason in the report, also if that is everything. Throws `DocumentsError`
 * `no-documents` where nothing is at any path, and `too-much-text` for more files than can be listed, `no-unit` for a
 * file in which nothing says whose its texts are, if people named a field for that.
 */
export async function readTexts(
  paths: readonly string[],
  taker: TextTaker,
  options: ReadingOptions = {},
): Promise<DocumentsReport> {
  const problem = problemOfFields(options);
  if (problem) throw new DocumentsError(problem, { code: 'no-documents', paths });
  return await readFound(findTexts(paths, options), taker, options);
}

const idleLanguages = (languages: object): string =>
  withHint(
    `the named languages apply to no file: none is read by the columns ${Object.keys(languages).join(', ')}`,
    "Give --languages a table's headers, numbers for a table without any, or the suffixes of aligned files. --no-field removes a saved choice.",
  );

/** `isWhole`: whether these are all files of the data. */
export async function readFound(
  found: FoundTexts,
  taker: TextTaker,
  options: ReadingOptions,
  isWhole = true,
): Promise<DocumentsReport> {
  const reading = new Reading(found, taker, options);
  for (const path of found.files) {
    options.signal?.throwIfAborted();
    await reading.add(path);
  }
  const { written } = reading.report;
  const warnings = [...found.warnings, ...(written.warnings ?? [])];
  if (options.languages && isWhole && !options.isEvaluationSet && !reading.fitsLanguages)
    warnings.push(idleLanguages(options.languages));
  return { ...written, ...(warnings.length > 0 && { warnings }) };
}
