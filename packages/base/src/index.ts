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
export {
  type ClassMap,
  classesMax,
  classesSchema,
  classIndexer,
  classNamesKey,
  foldName,
  nameSchema,
  namesInWords,
  namesSchema,
  problemOfClassMap,
  unknownClassesInWords,
} from './class-names.ts';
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
export * from './half-precision.ts';
export * from './layout.ts';
export * from './local-settings.ts';
export * from './merkle.ts';
export { type MetricName, metricNames, metricValues } from './metrics/description.ts';
export * from './nickname.ts';
export * from './random.ts';
export * from './role-needs.ts';
export { problemOfPartName } from './run-checks.ts';
export * from './run-config.ts';
export * from './run-defaults.ts';
export { formatFor } from './run-format.ts';
export {
  type AggregationRuleName,
  aggregationRules,
  type EvaluationKind,
  evaluationKinds,
  evaluationSetsMax,
  kappaMax,
  type Preparation,
  preparations,
  type RunConfig,
  type RunConfigInput,
  type StatisticsLayer,
  unitBytesMax,
} from './run-schema.ts';
export {
  classNamesOf,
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
export * from './size-defaults.ts';
export * from './units.ts';
export * from './vector.ts';
export * from './version.ts';
