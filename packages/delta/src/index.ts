/**
 * A parameter change to bytes and back, and many deltas to one. Everything is deterministic: equal inputs give equal
 * bits on every platform. docs/internals/delta-compression.md describes the wire format.
 *
 * @example
 * const bytes = encodeDelta(u, { runDigest, base, author }, { k: 64, bits: 1 });
 * const { delta } = decodeDelta(bytes, { parameters: u.length });
 * subtractDelta(u, delta, 1, residual);
 * const update = aggregate([{ delta, clip: 1, weight: 5_120 }], { kappa: 0, length: u.length });
 * const undo = applyUpdate(θ, update, 1);
 */
export { aggregate, applyUpdate, heardOf, revertUpdate, type UpdateUndo } from './aggregate.ts';
export { averageStatistics } from './average-statistics.ts';
export {
  announcedNorm,
  type DecodedDelta,
  decodeDelta,
  decodeShard,
  type IndexedDelta,
  indexDelta,
} from './decode.ts';
export { chunkLength, shardLength, type ValueBits, valueBits } from './defaults.ts';
export { type EncodedShard, encodeDelta, encodeShard, joinShards, type VectorSource } from './encode.ts';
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
  type DeltaSettings,
  deltaAuthor,
  deltaBytesMax,
  deltaLimits,
} from './header.ts';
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
export { messageBytesMax, type ProbeMessage, writeMessage } from './probe/message.ts';
export { pooledTemperature, probeAfter, siteOf, tuningRules } from './probe/rule.ts';
export { type ProbeState, probeSitesMax, probeStages, readState, stateLength } from './probe/state.ts';
export { curveLength, temperatures } from './probe/temperature.ts';
export { resemblance } from './resemblance.ts';
export { createSparseScratch, type SparseScratch } from './roomy-sparse.ts';
export type { AggregationChoice } from './rules/aggregator.ts';
export { innerProducts } from './rules/inner-products.ts';
export { shardCount } from './shards.ts';
export { deltaNorm, denseOf, placeOf, type SparseDelta, subtractDelta } from './sparse-delta.ts';
export { areValidStatistics, statisticsCount, statisticsIndices } from './statistics.ts';
