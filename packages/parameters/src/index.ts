/** The parameters θ that all peers compute alike from the blocks of the ledger, and a peer's own deltas. */

export { type DeltaCounters, encodeTrained } from './contribution.ts';
export { copyResemblance, memoryBytesMax } from './defaults.ts';
export { errorFeedbackOf } from './error-feedback.ts';
export { createExecutor, type Executor } from './execution.ts';
export { learningRateAt } from './learning-rate.ts';
export {
  applyBlock,
  type BlockPosition,
  type EncodedDelta,
  expire,
  giveUpTrained,
  type Head,
  installParameters,
  rewindParameters,
  settleBlock,
  undoBlock,
} from './parameters.ts';
export {
  type CheckpointArray,
  type CheckpointContents,
  createHead,
  describeHead,
  restoreHead,
} from './parameters-checkpoint.ts';
export type { ExecutionInput, ReplicatedParameters } from './replicated-parameters.ts';
export { meanOf } from './shift.ts';
export type { CoordinateRange } from './vectors/array-loops.ts';
export { createVectorMemory, type FlatVector, type VectorMemory } from './vectors/vector-memory.ts';
export {
  addIntegers,
  bitsOfBoth,
  type Code,
  exclusiveOr,
  forEvery,
  get,
  instantiate,
  isBelow,
  load,
  narrow,
  set,
  shiftLeft,
  shiftRight,
  small,
  splatByte,
  splatShort,
  store,
  type WasmFunction,
} from './vectors/wasm-code.ts';
