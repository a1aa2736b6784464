/**
 * A parameter change to bytes and back, many deltas to one, and the parameters θ that all peers compute from them. Equal
 * inputs give equal bits on every platform. docs/internals/delta-compression.md describes the wire format.
 */
export { aggregate, applyUpdate, revertUpdate } from './aggregate.ts';
export {
  announcedNorm,
  type DecodedDelta,
  decodeDelta,
  decodeShard,
  type IndexedDelta,
  indexDelta,
} from './decode.ts';
export { shardLength, type ValueBits } from './defaults.ts';
export { encodeDelta, encodeShard, joinShards } from './encode.ts';
export { DeltaError, type DeltaErrorCode } from './errors.ts';
export {
  type DeltaRules,
  deltaRules,
  type Executed,
  execute,
  probeIn,
  readDelta,
  statisticsIn,
} from './execute.ts';
export {
  type DeltaHeader,
  type DeltaLimits,
  deltaAuthor,
  deltaBytesMax,
  deltaLimits,
  headerOf,
} from './header.ts';
export { type DeltaCounters, encodeTrained } from './parameters/contribution.ts';
export { createHead, createObserverHead, withTraining } from './parameters/create-head.ts';
export {
  DeltaReader,
  type SaidMoments,
  type ScoredDelta,
  type ScoredPooledDelta,
} from './parameters/delta-reader.ts';
export { errorFeedbackOf } from './parameters/error-feedback.ts';
export { holdParameters, type ParameterFiles } from './parameters/hold-parameters.ts';
export { learningRateAt } from './parameters/learning-rate.ts';
export { currentLocal, type LocalBorrower } from './parameters/lent-local.ts';
export {
  type BlockPosition,
  type EncodedDelta,
  giveUpTrained,
  type Head,
  handOver,
  isTrainingHead,
  type TrainingHead,
  undoBlock,
} from './parameters/parameters.ts';
export {
  type CheckpointArray,
  type CheckpointContents,
  type CheckpointReader,
  describeHead,
  restoreHead,
} from './parameters/parameters-checkpoint.ts';
export type { PooledDelta } from './parameters/pool/merge.ts';
export { poolWeights } from './parameters/pool/weights.ts';
export { encodeMessage, probeValuesOf } from './parameters/probe-values.ts';
export type { ExecutionInput, ReplicatedParameters } from './parameters/replicated-parameters.ts';
export { adoptStatistics } from './parameters/running-statistics.ts';
export {
  createJobRunner,
  type FileVector,
  inThisThread,
  type ShardJob,
  type ShardPlatform,
  type ShardRunner,
  type Vector,
} from './parameters/shards/sharded.ts';
export type { Addend } from './parameters/shards/sparse.ts';
export {
  copyVector,
  mergeTrained,
  nameOfVector,
  normOfVector,
  valuesAt,
  valuesIn,
} from './parameters/shards/whole-vectors.ts';
export type { CoordinateRange } from './parameters/vectors/array-loops.ts';
export { createVectorMemory } from './parameters/vectors/vector-memory.ts';
export type { FlatVector, VectorMemory } from './parameters/vectors/wasm-memory.ts';
export {
  type ClassSums,
  classSumsIn,
  groupCount,
  isSameTag,
  type ProbeShape,
  recordCount,
  sumsLength,
  tagOf,
} from './probe/class-sums.ts';
export { type Discriminant, discriminantsOf } from './probe/discriminant.ts';
export { messageBytesMax, type ProbeMessage } from './probe/message.ts';
export { pooledTemperature, siteOf, tuningRules } from './probe/rule.ts';
export { type ProbeState, probeSitesMax, probeStages, readState, stateLength } from './probe/state.ts';
export { curveLength, temperatures } from './probe/temperature.ts';
export type { AggregationChoice } from './rules/aggregator.ts';
export { innerProducts } from './rules/inner-products.ts';
export { shardCount } from './shards.ts';
export { addSparse, deltaNorm, denseOf, type SparseDelta, type SparseVector } from './sparse-delta.ts';
export { statisticsCount } from './statistics.ts';
