/**
 * ONNX models as plain values (`onnx/`), and their gradients (`autodiff/`). `prepareTraining` makes the model that a run
 * shares, `differentiate` appends the backward graph, and `exportModel` puts trained weights back.
 *
 * A *training model* is a forward graph whose parameters are graph inputs, listed with shape and initial distribution
 * under the metadata key `murmuration.parameters` (JSON). Other inputs of `gpt`: `tokens`, `targets` (int64 [batch,
 * context]). Outputs: `loss` (mean nats per token), `logits` (float [batch, context, vocabulary]).
 */
export { differentiateByUnit } from './autodiff/by-unit/differentiate-by-unit.ts';
export {
  type CheckedDirections,
  type CheckedTogether,
  sampleDirections,
} from './autodiff/check-directions.ts';
export { differentiate } from './autodiff/differentiate.ts';
export { estimateMemory, fixDimensions, type MemoryEstimate } from './autodiff/estimate-memory.ts';
export { type FrozenBits, frozenBytesOf } from './autodiff/frozen/choose-width.ts';
export { type DevicePiece, readOnDevice } from './autodiff/frozen/device-reading.ts';
export {
  type FrozenValues,
  type FrozenWeight,
  frozenOf,
  frozenValues,
  type StoredPart,
  type StoredWidth,
  storedLayout,
} from './autodiff/frozen/frozen-weights.ts';
export { type IntegerMatrix, withIntegerProducts } from './autodiff/frozen/integer-products.ts';
export { quantizedMatrices } from './autodiff/frozen/matrix-quantizer.ts';
export { readStored } from './autodiff/frozen/read-stored.ts';
export { readWeights, storedPieces, storeWeights } from './autodiff/frozen/store-weights.ts';
export { checkOperators, type OperatorSupport, operatorSupport } from './autodiff/operator-support.ts';
export type { RunModel } from './autodiff/parameter-lines.ts';
export { withExactRows } from './autodiff/passes/lower-training.ts';
export { maskDropout, noiseOf } from './autodiff/passes/mask-dropout.ts';
export { attentionMasks, splitAttention } from './autodiff/passes/split-attention.ts';
export { withClassWeights, withNeutralClassWeights } from './autodiff/prepare/class-weights.ts';
export { classesOf, type TargetClasses } from './autodiff/prepare/classes.ts';
export type { Constant, ConstantKind } from './autodiff/prepare/constants.ts';
export { exportModel } from './autodiff/prepare/export-model.ts';
export { labelSmoothingOf } from './autodiff/prepare/label-smoothing.ts';
export { adaptersOf } from './autodiff/prepare/lora.ts';
export { attachLoss, type LossSettings } from './autodiff/prepare/losses.ts';
export { mergeAdapters } from './autodiff/prepare/merge-adapters.ts';
export { withOnlyClasses } from './autodiff/prepare/only-classes.ts';
export {
  type PreparedTraining,
  prepareTraining,
  type TrainingRequest,
} from './autodiff/prepare/prepare-training.ts';
export type { Tie } from './autodiff/prepare/tie-weights.ts';
export type { Trainable } from './autodiff/prepare/trainable.ts';
export { type TrainedWeights, trainedWeights } from './autodiff/prepare/trained-weights.ts';
export { outsideTraining } from './autodiff/prepare/training-mode.ts';
export type { WithoutWeights } from './autodiff/prepare/weights.ts';
export { gradientName } from './autodiff/request.ts';
export { checkModel } from './onnx/check-model.ts';
export { OnnxError } from './onnx/errors.ts';
export { checkExternalLocation, type ReadExternal } from './onnx/external-data.ts';
export { type GptConfig, gpt } from './onnx/gpt.ts';
export * from './onnx/graph-builder.ts';
export { inferShapes, inferSubgraph, type KnownValues } from './onnx/infer-shapes.ts';
export * from './onnx/model.ts';
export { nameWeights } from './onnx/name-weights.ts';
export {
  type InitialDistribution,
  initializeParameters,
  initialPieces,
  type ParameterDeclaration,
  parametersKey,
  parametersOf,
} from './onnx/parameters.ts';
export { neededFor, pruneModel } from './onnx/prune.ts';
export { readModel } from './onnx/read-model.ts';
export { replaceHead } from './onnx/replace-head.ts';
export { withRunnableOpset } from './onnx/runnable-opset.ts';
export { simplifyModel } from './onnx/simplify/simplify-model.ts';
export { cnn } from './onnx/small-networks.ts';
export { allNodes, renameGraph, renameValues, usedValues } from './onnx/subgraphs.ts';
export { withRawColumns } from './onnx/table-export.ts';
export { tableHeadOf } from './onnx/table-heads.ts';
export { piecewiseWidthOf, type TableArchitecture, tableNetwork } from './onnx/table-network.ts';
export { castTo, countOf } from './onnx/tensor-data.ts';
export { writeModel, writeModelWithShapes } from './onnx/write-model.ts';
