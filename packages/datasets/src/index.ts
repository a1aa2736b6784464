/**
 * Files to batches. `documents/`, `images/` and `arrays/` read the formats, `split/` assigns the validation split,
 * `corpus/` caches tokens, `sampling/` orders the samples, and `batches/` fills a model's inputs: see `readerOf`.
 */
export {
  type ArrayType,
  type NpyHeader,
  parseNpyDictionary,
  parseNpyHeader,
  type StoredType,
  valueBytes,
} from './arrays/npy.ts';
export { type NpyNames, parseNpyNames } from './arrays/npy-names.ts';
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
  TextSamplesReport,
  TextsReport,
  UnitsReport,
} from './batches/reports.ts';
export { type CountedRows, countRows } from './batches/rows/count-rows.ts';
export type {
  EvaluationBatch,
  EvaluationBatches,
  EvaluationRequest,
  RunData,
  SampleSource,
  SkippedSamples,
} from './batches/samples.ts';
export { type CheckedRun, checkTexts } from './batches/text/check-texts.ts';
export { readCorpusOnce } from './batches/text/corpus.ts';
export { trainedFilesIn } from './batches/text/inherited-data.ts';
export { withLearnedPrompts } from './batches/text/learned-prompts.ts';
export { openRunTokenizer } from './batches/text/run-tokenizer.ts';
export { shareFiles } from './batches/text/shared-files.ts';
export { inputsOfSamples } from './batches/text/studied-text.ts';
export { evaluationBatches } from './batches/text/text-evaluation.ts';
export { fillerTarget, type UnitData, unitFieldOf } from './batches/unit-samples.ts';
export { tablesOf, valueRulesOf } from './batches/value-rules.ts';
export type { Units } from './corpus/choose-units.ts';
export type {
  Corpus,
  CorpusInit,
  CorpusProgress,
  ReadInto,
  UnitCorpus,
  UnitCorpusInit,
} from './corpus/corpus.ts';
export { countTokens } from './corpus/count-tokens.ts';
export { createCorpus, recallCorpus } from './corpus/create-corpus.ts';
export { createUnitCorpus, recallUnitCorpus } from './corpus/create-unit-corpus.ts';
export { encodeConversation } from './corpus/encoded.ts';
export { eraseRemoved } from './corpus/erase-removed.ts';
export { filesRead } from './corpus/files-read.ts';
export { createPace, type FilesRead } from './corpus/reading-pace.ts';
export type { TokenFile } from './corpus/stored-stream.ts';
export type { Split } from './corpus/take-split.ts';
export { UnitCounter } from './corpus/unit-counter.ts';
export { evaluationContextMax, heldOutShare, npyHeaderBytesMax, smallBytesMax } from './defaults.ts';
export { speakersInWords } from './documents/chats/speakers.ts';
export type { Finding, FindingCounts } from './documents/content/findings.ts';
export { dataRevision } from './documents/data-revision.ts';
export type {
  ReadingOptions,
  ReadingProgress as DocumentsProgress,
  UnitOptions,
} from './documents/formats/reading.ts';
export type { FileRecords, PlacedRecord } from './documents/read-records.ts';
export { readRecords } from './documents/read-records.ts';
export { readTexts } from './documents/read-texts.ts';
export { countReasons, noText } from './documents/reasons.ts';
export type { Amount, DocumentsReport, LeftFile } from './documents/report.ts';
export { passedOverReason } from './documents/selection/passed-over.ts';
export type {
  ChatSpeakers,
  DroppedRows,
  FileMark,
  ReadFile,
  SkippedRows,
  TextPiece,
  TextTaker,
} from './documents/text-taker.ts';
export {
  CorpusError,
  type CorpusErrorCode,
  DataError,
  type DataErrorCode,
  DocumentsError,
  type DocumentsErrorCode,
  ImagesError,
  type ImagesErrorCode,
} from './errors.ts';
export { readClassNames } from './images/class-numbers.ts';
export type { Frame } from './images/decode.ts';
export { type ImageClasses, type ImageClassesInit, listImageClasses } from './images/list-classes.ts';
export { listPictures, openPictures } from './images/open-pictures.ts';
export type { PictureClass, PictureProblem, Pictures, PicturesInit, UnitColumn } from './images/pictures.ts';
export { readerOf } from './readers.ts';
export { drawUnits } from './sampling/draw-units.ts';
export { type EvaluationOptions, type EvaluationWindow, evaluationWindows } from './sampling/evaluation.ts';
export {
  createRowSampler,
  type RowSampler,
  type RowSamplerOptions,
  type RowSplit,
  splitRows,
} from './sampling/rows.ts';
export {
  type ConversationFit,
  fittingLength,
  lastAtMost,
  learnedLength,
  planSamples,
  type SamplePlan,
} from './sampling/sample-plan.ts';
export {
  createSampler,
  type Sampler,
  type SamplerOptions,
  type TokenArray,
  writeRows,
  writeWindow,
} from './sampling/sampler.ts';
export {
  createShard,
  createTokenStream,
  type Document,
  type Shard,
  type ShardOptions,
  type TokensInMemory,
} from './sampling/shard.ts';
export {
  type Span,
  streamOfTokens,
  type TokenRecord,
  type TokenStream,
  unlearned,
} from './sampling/token-stream.ts';
export { sharesRecords } from './sketch/shares-records.ts';
export type { Sketch } from './sketch/sketch.ts';
export { sketchData } from './sketch/sketch-data.ts';
export { countUnits, type UnitCount } from './split/count-units.ts';
export { risingOnce } from './split/rising-once.ts';
export { risingOrder } from './split/rising-order.ts';
export { createSegmentCutter, type SegmentCutter } from './split/segments.ts';
export { cutSentences } from './split/sentences.ts';
export {
  createDraw,
  type Draw,
  type DrawnSegments,
  forEachLineKey,
  isKnown,
  thresholdOf,
} from './split/split.ts';
export { isLongNumber, type NoUnit, noUnitInWords, readUnit, unitValueOf } from './split/unit-value.ts';
export { encoderOf } from './study/encode-exchange.ts';
export { type ColumnSpans, columnSpansOf } from './tables/column-spans.ts';
export { declaresSchema, formatSchema, readSchema } from './tables/declared-schema.ts';
export { encodeTable } from './tables/encode-table.ts';
export { findTextColumn } from './tables/find-text-column.ts';
export { inferSchema, type TableSchema } from './tables/infer-schema.ts';
export { tableFilesIn } from './tables/read-rows.ts';
export { reportTable, type TableReport } from './tables/report-table.ts';
