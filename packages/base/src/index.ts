/**
 * The words that every other package shares: what a parameter vector looks like, how bytes are named, how random
 * numbers are drawn, what a run's settings are, what an error carries.
 *
 * @example
 * const layout = createLayout([{ name: 'weight', shape: [2, 3] }]);
 * const θ = new Float32Array(layout.length);
 * const { cid } = nameVector(θ);
 */
export * from './blob.ts';
export { type ByteQuantizer, createByteQuantizer, doubles } from './byte-quantizer.ts';
export {
  addOuter,
  addScaled,
  Cholesky,
  dot,
  quadraticForm,
  type Triangle,
  triangleIn,
  triangleSize,
} from './cholesky.ts';
export {
  applicableMap,
  type ClassMap,
  classesSchema,
  classIndexer,
  classNamesKey,
  foldName,
  isNeutralClass,
  namesInWords,
  namesSchema,
  problemOfClassMap,
  unknownClassesInWords,
} from './class-names.ts';
export {
  choiceNames,
  choicePairs,
  choicesOfRun,
  conflictIn,
  type Feature,
  type FeaturePair,
  featureNames,
  featurePairs,
  whyOff,
} from './combinations.ts';
export * from './digest.ts';
export {
  EngineError,
  type EngineErrorCode,
  type ErrorMessage,
  toEngineError,
  toErrorMessage,
} from './engine-error.ts';
export * from './errors.ts';
export * from './example-run.ts';
export { noPattern, patternsOf, problemOfPatterns } from './file-patterns.ts';
export * from './half-precision.ts';
export { adviceIn, withHint, withSentence } from './hint.ts';
export { type ImageResize, imageResizeInWords, imageResizeOf, imageResizeSchema } from './image-resize.ts';
export * from './layout.ts';
export * from './local-settings.ts';
export { maskedParametersMax, maskedTraffic } from './masked-size.ts';
export * from './merkle.ts';
export { type MetricName, metricValues } from './metrics/description.ts';
export { problemOfFields, replacingFields } from './named-fields.ts';
export * from './nickname.ts';
export { createPermutation } from './permutation.ts';
export {
  type PixelRange,
  pixelRangeInWords,
  pixelRangeKey,
  pixelRangeOf,
  pixelRangeSchema,
} from './pixel-range.ts';
export { problemOfOrder, problemOfPlan } from './plan-checks.ts';
export { type ProbeSettings, probeLimits } from './probe-settings.ts';
export * from './random.ts';
export * from './role-needs.ts';
export { problemOfPartName } from './run-checks.ts';
export * from './run-config.ts';
export * from './run-defaults.ts';
export { formatFor } from './run-format.ts';
export { genesisHeightOf, originOf, skippedRoundsOf } from './run-lineage.ts';
export {
  type AggregationRuleName,
  aggregationRules,
  evaluationSetsMax,
  kappaMax,
  type Preparation,
  preparations,
  type RunConfig,
  type RunConfigInput,
  type StatisticsLayer,
  unitBytesMax,
} from './run-schema.ts';
export { peerSeedsOf, splitSeedOf, weightsSeedOf } from './run-seeds.ts';
export {
  classNamesOf,
  isMultiLabel,
  type SampleKind,
  type SampleSettings,
  type SettingsOf,
  sampleKindNames,
  sampleKindOf,
  sampleKinds,
  samplesSchema,
  type TableColumn,
  type TableLabel,
  type TokenizerFile,
  tableClip,
  textColumnOf,
  tokenizerFileOf,
} from './sample-kinds.ts';
export { cid as cidSchema, peerId as peerIdSchema } from './schemas.ts';
export * from './size-defaults.ts';
export {
  isSilent,
  positionSamples,
  speechRate,
  unpredicted,
  windowPositions,
  windowSamples,
  windowTokens,
} from './speech-window.ts';
export {
  type AnalysisPlan,
  isStatisticsOnly,
  type StudySettings,
  studySchema,
  usualCellMin,
  usualStudyOf,
} from './study-settings.ts';
export { type SubtitleFormat, subtitleFormats, subtitleOf } from './subtitles.ts';
export {
  areCodes,
  minusSigns,
  missingCodesOf,
  type Scaling,
  type TableReading,
  withColumnsReading,
} from './table-codes.ts';
export {
  attendanceOf,
  fineTunesText,
  rulesOutPrivacy,
  stopsByLoss,
  type TaskKind,
  type TaskTraits,
  taskKindOf,
  taskTraitsOf,
} from './task-kind.ts';
export { undoMax } from './undo-limit.ts';
export * from './units.ts';
export * from './vector.ts';
export * from './version.ts';
