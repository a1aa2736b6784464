import { statSync } from 'node:fs';
import { type DataSettings, dataSettingsOf } from '@murmuration/base';
import type { ReadingOptions } from './formats/reading.ts';
import { readFound } from './read-texts.ts';
import { guessWarnings, remediesFor } from './reasons.ts';
import type { DocumentsReport } from './report.ts';
import { surveyedBytesMax } from './selection/defaults.ts';
import { isFilePath, pathOfFound } from './selection/find-files.ts';
import { type FoundTexts, findTexts } from './selection/find-texts.ts';
import type { ReadFile, TextTaker } from './text-taker.ts';

/** What an owner should know before a start. */
export interface TextSurvey extends Pick<DocumentsReport, 'findings' | 'findingCounts' | 'warnings'> {
  /** Files that were not searched for findings, to save time. A peer filters all. */
  readonly uncheckedFiles?: number;
}

/** `languages` are those that it was read in, and not the setting. */
type SurveyedFile = Omit<ReadFile, 'languages' | 'translated'> & { readonly languages?: readonly string[] };

interface FileSurvey extends DocumentsReport {
  readonly read: readonly SurveyedFile[];
  /** The paths of the files beyond `bytesMax`. */
  readonly unchecked: readonly string[];
}

export async function surveyFiles(
  found: FoundTexts,
  options: ReadingOptions,
  bytesMax: number,
): Promise<FileSurvey> {
  let bytes = 0;
  const { files = [], unchecked = [] } = Object.groupBy(found.files, (file) => {
    const size = (isFilePath(file) ? statSync(file, { throwIfNoEntry: false }) : file)?.size ?? 0;
    if (bytes + size > bytesMax) return 'unchecked';
    bytes += size;
    return 'files';
  });
  const read: SurveyedFile[] = [];
  const taker: TextTaker = {
    recall: () => undefined,
    take() {},
    keep({ languages: _, translated, ...file }) {
      read.push({ ...file, ...(translated && { languages: translated }) });
      return 0;
    },
    drop() {},
  };
  const report = await readFound(
    { ...found, files, bytes },
    taker,
    { ...options, isSurveyed: true },
    unchecked.length === 0,
  );
  return { ...report, read, unchecked: unchecked.map(pathOfFound) };
}

/** `unit` is that of differential privacy. A file that lacks its field is left for the peer to refuse. */
export async function surveyTexts(
  paths: readonly string[],
  settings: DataSettings,
  unit?: string,
): Promise<TextSurvey> {
  const {
    findings,
    findingCounts,
    warnings: ofFiles = [],
    left,
    guesses,
    unchecked,
  } = await surveyFiles(
    findTexts(paths, settings),
    {
      ...dataSettingsOf(settings),
      units: unit === undefined ? undefined : { field: unit, isOptional: true },
    },
    surveyedBytesMax,
  );
  const chats = left.filter(({ speakers }) => speakers);
  const skipped = `Chats that are skipped: ${chats.length}. ${remediesFor(chats)}`;
  const warnings = [...ofFiles, ...guessWarnings(guesses), ...(chats.length > 0 ? [skipped] : [])];
  return {
    ...(findings && findingCounts && { findings, findingCounts }),
    ...(warnings.length > 0 && { warnings }),
    ...(unchecked.length > 0 && { uncheckedFiles: unchecked.length }),
  };
}
