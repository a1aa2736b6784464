/**
 * From a forward graph to a training graph. `prepareTraining(file, { loss, trains })` makes the model that a run
 * shares: a loss put on, weights taken out. `differentiate(model, { loss, parameters })` appends the backward graph, by
 * one table of gradient rules, and returns a model with outputs `loss` and `gradient:<parameter>`. `exportModel` puts
 * trained weights back.
 *
 * @example
 * const model = gpt({ vocabulary: 260, context: 128, width: 128, layers: 4, heads: 4 });
 * const parameters = parametersOf(model).map(({ name }) => name);
 * const training = differentiate(model, { loss: 'loss', parameters });
 */
export { differentiateByUnit } from './by-unit/differentiate-by-unit.ts';
export {
  type CheckedDirections,
  type CheckedTogether,
  checkDirections,
  sampleDirections,
} from './check-directions.ts';
export type { RunModel } from './check-gradients.ts';
export { differentiate } from './differentiate.ts';
export { typeCodes } from './element-types.ts';
export { estimateMemory, fixDimensions, type MemoryEstimate } from './estimate-memory.ts';
export { type FrozenBits, frozenBytesOf } from './frozen/choose-width.ts';
export { type DevicePiece, readOnDevice } from './frozen/device-reading.ts';
export {
  type FrozenValues,
  type FrozenWeight,
  frozenOf,
  frozenValues,
  type StoredPart,
  type StoredWidth,
  storedLayout,
} from './frozen/frozen-weights.ts';
export { type IntegerMatrix, withIntegerProducts } from './frozen/integer-products.ts';
export { quantizedMatrices } from './frozen/matrix-quantizer.ts';
export { readStored } from './frozen/read-stored.ts';
export { readWeights, storedPieces, storeWeights } from './frozen/store-weights.ts';
export { checkOperators, type OperatorSupport, operatorSupport } from './operator-support.ts';
export { withExactRows } from './passes/lower-training.ts';
export { maskDropout, noiseOf } from './passes/mask-dropout.ts';
export { attentionMasks, splitAttention } from './passes/split-attention.ts';
export { withClassWeights, withNeutralClassWeights } from './prepare/class-weights.ts';
export { classesOf, type TargetClasses } from './prepare/classes.ts';
export type { Constant, ConstantKind } from './prepare/constants.ts';
export { exportModel } from './prepare/export-model.ts';
export { labelSmoothingOf } from './prepare/label-smoothing.ts';
export { adaptersOf } from './prepare/lora.ts';
export { attachLoss, type LossSettings } from './prepare/losses.ts';
export { mergeAdapters } from './prepare/merge-adapters.ts';
export { withOnlyClasses } from './prepare/only-classes.ts';
export { type PreparedTraining, prepareTraining, type TrainingRequest } from './prepare/prepare-training.ts';
export type { Tie } from './prepare/tie-weights.ts';
export type { Trainable } from './prepare/trainable.ts';
export { type TrainedWeights, trainedWeights } from './prepare/trained-weights.ts';
export { outsideTraining } from './prepare/training-mode.ts';
export type { WithoutWeights } from './prepare/weights.ts';
export { gradientName } from './request.ts';
