/** The parameters θ that all peers compute alike from the blocks of the ledger, and a peer's own deltas. */
export { type DeltaCounters, encodeTrained } from './contribution.ts';
export { createHead, createObserverHead, withTraining } from './create-head.ts';
export { DeltaReader, type SaidMoments, type ScoredDelta, type ScoredPooledDelta } from './delta-reader.ts';
export { errorFeedbackOf } from './error-feedback.ts';
export { holdParameters, type ParameterFiles } from './hold-parameters.ts';
export { learningRateAt } from './learning-rate.ts';
export { currentLocal, type LocalBorrower } from './lent-local.ts';
export {
  type BlockPosition,
  type EncodedDelta,
  giveUpTrained,
  type Head,
  handOver,
  isTrainingHead,
  type TrainingHead,
  undoBlock,
} from './parameters.ts';
export {
  type CheckpointArray,
  type CheckpointContents,
  type CheckpointReader,
  describeHead,
  restoreHead,
} from './parameters-checkpoint.ts';
export type { PooledDelta } from './pool/merge.ts';
export { poolWeights } from './pool/weights.ts';
export { encodeMessage, probeValuesOf } from './probe-values.ts';
export type { ExecutionInput, ReplicatedParameters } from './replicated-parameters.ts';
export { adoptStatistics } from './running-statistics.ts';
export {
  createJobRunner,
  type FileVector,
  inThisThread,
  type ShardJob,
  type ShardPlatform,
  type ShardRunner,
  type Vector,
} from './shards/sharded.ts';
export type { Addend } from './shards/sparse.ts';
export { copyVector, mergeTrained, nameOfVector, normOfVector, valuesAt } from './shards/whole-vectors.ts';
export type { CoordinateRange } from './vectors/array-loops.ts';
export { createVectorMemory } from './vectors/vector-memory.ts';
export type { FlatVector, VectorMemory } from './vectors/wasm-memory.ts';
