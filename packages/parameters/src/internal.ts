/** For our other packages only: any release may change these. */

export type { ScoredPooledDelta } from './delta-reader.ts';
export { handOver } from './parameters.ts';
export type { PooledDelta } from './pool/merge.ts';
export { poolWeights } from './pool/weights.ts';
export { encodeMessage, probeValuesOf } from './probe-values.ts';
export { normOfVector } from './shards/whole-vectors.ts';
