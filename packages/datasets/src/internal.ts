/** For our other packages only: any release may change these. */

export { pictureInputOf } from './batches/rows/picture-samples.ts';
export type { Grade, TargetScores } from './batches/samples.ts';
export { checkWithMasks } from './batches/text/check-texts.ts';
export { examplesOf, type TextExamples } from './batches/text/text-examples.ts';
export { noValidation, reportAsStudied } from './batches/text/text-report.ts';
export { notableClippedShare, shownNamesMax } from './defaults.ts';
export { readFound } from './documents/read-texts.ts';
export { isUnread, remediesFor } from './documents/reasons.ts';
export { pathOfFound } from './documents/selection/find-files.ts';
export { type FoundTexts, findTexts } from './documents/selection/find-texts.ts';
export { isWithin } from './documents/selection/folders.ts';
export { compareSelection, type Lapse, type SelectedFiles } from './documents/selection/lapsed-exclusions.ts';
export { type ChosenFiles, movedExclusions } from './documents/selection/moved-exclusions.ts';
export { surveyFiles, surveyTexts, type TextSurvey } from './documents/survey-texts.ts';
export { mayHoldImages } from './images/list-classes.ts';
export { splitByLabels } from './sampling/rows.ts';
export { readItems } from './study/read-items.ts';
export { readStudy } from './study/read-study.ts';
export { isNamedAs } from './tables/column-names.ts';
export { type ColumnReport, ColumnSummary } from './tables/column-summary.ts';
export { classRenamer } from './tables/label-encoding.ts';
export { areFlagColumns, combinationsInWords } from './tables/label-lists.ts';
export { schemaWarnings } from './tables/outcome-warnings.ts';
export { columnKeyOf } from './tables/sheet.ts';
export type { UnlabeledBatch } from './unlabeled/batch.ts';
export { streamArrays } from './unlabeled/stream-arrays.ts';
export { streamTable } from './unlabeled/stream-table.ts';
