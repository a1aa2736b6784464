/** Documents, images, recordings and tables to batches: see `readerOf`. `evaluations/` has the sets that score a model. */
export { unlearned } from '@murmuration/recipe/ingredients';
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
export { type CheckedRun, checkTexts, learnsAllIn } from './batches/text/check-texts.ts';
export { readCorpusOnce } from './batches/text/corpus.ts';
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
export { filesRead, isEarlierCache } from './corpus/files-read.ts';
export { createPace } from './corpus/reading-pace.ts';
export { UnitCounter } from './corpus/unit-counter.ts';
export { evaluationContextMax, heldOutShare, notableClippedShare } from './defaults.ts';
export { bitsPerByteMax, setBytesMax } from './evaluations/defaults.ts';
export type { EvaluationSet, PromptItem, SetKind } from './evaluations/evaluation-set.ts';
export { keepsTo, measureSet, millionths, type SetResult } from './evaluations/measure-set.ts';
export type { MeasuredModel } from './evaluations/measured-model.ts';
export { readSet } from './evaluations/read-set.ts';
export { decodeSet, encodeSet } from './evaluations/set-file.ts';
export { shippedNames, shippedSet } from './evaluations/shipped/shipped-sets.ts';
export { surprise } from './evaluations/surprise.ts';
export { readClassNames } from './images/class-numbers.ts';
export { type ImageClasses, listImageClasses, mayHoldImages } from './images/list-classes.ts';
export type { PictureClass } from './images/pictures.ts';
export { readerOf } from './readers.ts';
export { drawUnits } from './sampling/draw-units.ts';
export { splitByLabels } from './sampling/rows.ts';
export { learnedLength } from './sampling/sample-plan.ts';
export { createSampler, writeRows } from './sampling/sampler.ts';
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
export type { UnlabeledBatch } from './unlabeled/batch.ts';
export { streamArrays } from './unlabeled/stream-arrays.ts';
export { streamTable } from './unlabeled/stream-table.ts';
