/** For our other packages only: any release may change these. */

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
export { applicableMap, isNeutralClass } from './class-names.ts';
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
export { noPattern, patternsOf, problemOfPatterns } from './file-patterns.ts';
export { type Advice, adviceIn, withHint } from './hint.ts';
export { type ImageResize, imageResizeInWords, imageResizeOf, imageResizeSchema } from './image-resize.ts';
export { maskedParametersMax, maskedTraffic } from './masked-size.ts';
export { problemOfFields, replacingFields } from './named-fields.ts';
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
export { genesisHeightOf, originOf, skippedRoundsOf } from './run-lineage.ts';
export { peerSeedsOf, splitSeedOf, weightsSeedOf } from './run-seeds.ts';
export { isMultiLabel } from './sample-kinds.ts';
export { cid as cidSchema, peerId as peerIdSchema } from './schemas.ts';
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
  fineTunesText,
  rulesOutPrivacy,
  stopsByLoss,
  type TaskKind,
  type TaskTraits,
  taskKindOf,
  taskTraitsOf,
} from './task-kind.ts';
export { undoMax } from './undo-limit.ts';
export { scalesVersion } from './version.ts';
