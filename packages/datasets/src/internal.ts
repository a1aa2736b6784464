/** For our other packages only: any release may change these. */

export { pictureInputOf } from './batches/rows/picture-samples.ts';
export type { Grade, TargetScores } from './batches/samples.ts';
export { checkWithMasks, learnsAllIn } from './batches/text/check-texts.ts';
export { keptFilesIn } from './batches/text/inherited-data.ts';
export { examplesOf, type TextExamples } from './batches/text/text-examples.ts';
export { noValidation, reportAsStudied } from './batches/text/text-report.ts';
export { notableClippedShare, shownNamesMax } from './defaults.ts';
export { combinationsInWords } from './documents/formats/label-lists.ts';
export { readFound } from './documents/read-texts.ts';
export { isUnread, remediesFor } from './documents/reasons.ts';
export { loadScan } from './documents/secrets/scanner.ts';
export { surveyedBytesMax } from './documents/selection/defaults.ts';
export { pathOfFound } from './documents/selection/find-files.ts';
export {
  type FoundTexts,
  findTexts,
  firstOpenedArchive,
  firstTableAmong,
} from './documents/selection/find-texts.ts';
export { isWithin } from './documents/selection/folders.ts';
export { compareSelection, type Lapse, type SelectedFiles } from './documents/selection/lapsed-exclusions.ts';
export { type ChosenFiles, movedExclusions } from './documents/selection/moved-exclusions.ts';
export { isMail } from './documents/source/is-mail.ts';
export { isPresent } from './documents/source/zip-folder.ts';
export { surveyFiles, surveyTexts, type TextSurvey } from './documents/survey-texts.ts';
export { mayHoldImages } from './images/list-classes.ts';
export { splitByLabels } from './sampling/rows.ts';
export { decodeAudio } from './speech/decode-audio.ts';
export { type DescribedClips, describeClips } from './speech/describe-clips.ts';
export { type Clip, findClips, findRecordings, holdsClips } from './speech/find-clips.ts';
export { noClips, readClips, skippedInWords } from './speech/read-clips.ts';
export { plainText, splitClips } from './speech/sentences.ts';
export { spreadOver } from './speech/speech-samples.ts';
export { readItems, type StudyFiles } from './study/read-items.ts';
export { readStudy } from './study/read-study.ts';
export { isNamedAs } from './tables/column-names.ts';
export { type ColumnReport, ColumnSummary } from './tables/column-summary.ts';
export { hasClearEvent } from './tables/event-class.ts';
export { findLabelColumn } from './tables/find-label-column.ts';
export { areFlagColumns } from './tables/label-columns.ts';
export { classRenamer } from './tables/label-encoding.ts';
export { schemaWarnings } from './tables/outcome-warnings.ts';
export { columnKeyOf } from './tables/sheet.ts';
export type { UnlabeledBatch } from './unlabeled/batch.ts';
export { streamArrays } from './unlabeled/stream-arrays.ts';
export { streamTable } from './unlabeled/stream-table.ts';
