/**
 * Files to batches. `documents/`, `images/` and `arrays/` read the formats, `split/` assigns the validation split,
 * `corpus/` caches tokens, `sampling/` orders the samples, and `batches/` fills a model's inputs: see `readerOf`.
 */
export { heldOutInputs } from './batches/held-out-inputs.ts';
export {
  createInput,
  createInputs,
  type Inputs,
  type InputValues,
  inputsLike,
  type SizedInputs,
  sizeInputs,
} from './batches/inputs.ts';
export { madeUpSamples } from './batches/made-up-samples.ts';
export type {
  MeasuredPart,
  ReadingProgress,
  SamplesReport,
  TextsReport,
  UnitsReport,
} from './batches/reports.ts';
export { type CountedRows, countRows } from './batches/rows/count-rows.ts';
export { pictureInputOf } from './batches/rows/picture-samples.ts';
export type {
  EvaluationBatch,
  EvaluationBatches,
  EvaluationRequest,
  Grade,
  RunData,
  SampleSource,
  SkippedSamples,
  TargetScores,
} from './batches/samples.ts';
export { type CheckedRun, checkTexts, checkWithMasks, learnsAllIn } from './batches/text/check-texts.ts';
export { readCorpusOnce } from './batches/text/corpus.ts';
export { keptFilesIn, trainedFilesIn } from './batches/text/inherited-data.ts';
export { withLearnedPrompts } from './batches/text/learned-prompts.ts';
export { openRunTokenizer } from './batches/text/run-tokenizer.ts';
export { shareFiles } from './batches/text/shared-files.ts';
export { inputsOfSamples } from './batches/text/studied-text.ts';
export { evaluationBatches } from './batches/text/text-evaluation.ts';
export { examplesOf, type TextExamples } from './batches/text/text-examples.ts';
export { noValidation, reportAsStudied } from './batches/text/text-report.ts';
export { fillerTarget, type UnitData, unitFieldOf } from './batches/unit-samples.ts';
export { tablesOf, valueRulesOf } from './batches/value-rules.ts';
export { countTokens } from './corpus/count-tokens.ts';
export { createCorpus } from './corpus/create-corpus.ts';
export { createUnitCorpus } from './corpus/create-unit-corpus.ts';
export { encodeConversation } from './corpus/encoded.ts';
export { eraseRemoved } from './corpus/erase-removed.ts';
export { filesRead } from './corpus/files-read.ts';
export { createPace } from './corpus/reading-pace.ts';
export { UnitCounter } from './corpus/unit-counter.ts';
export { evaluationContextMax, heldOutShare, notableClippedShare, shownNamesMax } from './defaults.ts';
export { speakersInWords } from './documents/chats/speakers.ts';
export { dataRevision } from './documents/data-revision.ts';
export { combinationsInWords } from './documents/formats/label-lists.ts';
export type { ReadingOptions } from './documents/formats/reading.ts';
export { type FileRecords, type PlacedRecord, readRecords } from './documents/read-records.ts';
export { readFound, readTexts } from './documents/read-texts.ts';
export { countReasons, isUnread, noText, remediesFor } from './documents/reasons.ts';
export type { Amount, DocumentsReport, LeftFile } from './documents/report.ts';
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
export { passedOverReason } from './documents/selection/passed-over.ts';
export { isMail } from './documents/source/is-mail.ts';
export { isPresent } from './documents/source/zip-folder.ts';
export { surveyFiles, surveyTexts, type TextSurvey } from './documents/survey-texts.ts';
export type { ReadFile, TextPiece, TextTaker } from './documents/text-taker.ts';
export { DocumentsError } from './errors.ts';
export { readClassNames } from './images/class-numbers.ts';
export { type ImageClasses, listImageClasses, mayHoldImages } from './images/list-classes.ts';
export type { PictureClass } from './images/pictures.ts';
export { readerOf } from './readers.ts';
export { drawUnits } from './sampling/draw-units.ts';
export { splitByLabels } from './sampling/rows.ts';
export { learnedLength } from './sampling/sample-plan.ts';
export { createSampler, type TokenArray, writeRows } from './sampling/sampler.ts';
export { unlearned } from './sampling/token-stream.ts';
export { sharesRecords } from './sketch/shares-records.ts';
export type { Sketch } from './sketch/sketch.ts';
export { sketchData } from './sketch/sketch-data.ts';
export { decodeAudio } from './speech/decode-audio.ts';
export { type DescribedClips, describeClips } from './speech/describe-clips.ts';
export { type Clip, findClips, findRecordings, holdsClips } from './speech/find-clips.ts';
export { noClips, readClips } from './speech/read-clips.ts';
export { plainText, splitClips } from './speech/sentences.ts';
export { spreadOver } from './speech/speech-samples.ts';
export { risingOnce } from './split/rising-once.ts';
export { createDraw } from './split/split.ts';
export { encoderOf } from './study/encode-exchange.ts';
export { readItems, type StudyFiles } from './study/read-items.ts';
export { readStudy } from './study/read-study.ts';
export { isNamedAs } from './tables/column-names.ts';
export { type ColumnSpans, columnSpansOf } from './tables/column-spans.ts';
export { declaresSchema, formatSchema, readSchema } from './tables/declared-schema.ts';
export { encodeTable } from './tables/encode-table.ts';
export { hasClearEvent } from './tables/event-class.ts';
export { findLabelColumn } from './tables/find-label-column.ts';
export { findTextColumn } from './tables/find-text-column.ts';
export { inferSchema, type TableSchema } from './tables/infer-schema.ts';
export { areFlagColumns } from './tables/label-columns.ts';
export { classRenamer } from './tables/label-encoding.ts';
export { schemaWarnings } from './tables/outcome-warnings.ts';
export { tableFilesIn } from './tables/read-rows.ts';
export { reportTable, type TableReport } from './tables/report-table.ts';
export { columnKeyOf } from './tables/sheet.ts';
export type { UnlabeledBatch } from './unlabeled/batch.ts';
export { streamArrays } from './unlabeled/stream-arrays.ts';
export { streamTable } from './unlabeled/stream-table.ts';
