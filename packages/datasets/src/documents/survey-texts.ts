import { statSync } from 'node:fs';
import { type DataSettings, dataSettingsOf } from '@murmuration/base';
import { readFound } from './read-texts.ts';
import type { DocumentsReport } from './report.ts';
import { surveyedBytesMax } from './selection/defaults.ts';
import { isFilePath } from './selection/find-files.ts';
import { findTexts } from './selection/find-texts.ts';
import type { TextTaker } from './text-taker.ts';

/** What an owner should know before a start. */
export interface TextSurvey extends Pick<DocumentsReport, 'findings' | 'findingCounts' | 'warnings'> {
  /** Files that were not searched for findings, to save time. A peer filters all. */
  readonly uncheckedFiles?: number;
}

const forgetful: TextTaker = { recall: () => undefined, take() {}, keep: () => 0, drop() {} };

export async function surveyTexts(paths: readonly string[], settings: DataSettings): Promise<TextSurvey> {
  const found = findTexts(paths, settings);
  let bytes = 0;
  const files = found.files.filter((file) => {
    const size = (isFilePath(file) ? statSync(file, { throwIfNoEntry: false }) : file)?.size ?? 0;
    const fits = bytes + size <= surveyedBytesMax;
    if (fits) bytes += size;
    return fits;
  });
  const { findings, findingCounts, warnings } = await readFound(
    { ...found, files, bytes },
    forgetful,
    dataSettingsOf(settings),
  );
  const uncheckedFiles = found.files.length - files.length;
  return {
    ...(findings && findingCounts && { findings, findingCounts }),
    ...(warnings && { warnings }),
    ...(uncheckedFiles > 0 && { uncheckedFiles }),
  };
}
