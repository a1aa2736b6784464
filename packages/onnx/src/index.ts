/**
 * ONNX models as plain values: read from and written to protobuf bytes, checked, given shapes; and `gpt(config)`,
 * the decoder-only transformer that the demo trains.
 *
 * A *training model* of this project is a forward graph whose parameters are graph inputs (no data inside), listed
 * with shape and initial distribution under the metadata key `murmuration.parameters` (JSON). Other inputs of gpt:
 * `tokens`, `targets` (int64 [batch, context], symbolic dimensions). Outputs: `loss` (float scalar, mean nats per
 * token), `logits` (float [batch, context, vocabulary]).
 *
 * @example
 * const model = gpt({ vocabulary: 260, context: 128, width: 128, layers: 4, heads: 4 });
 * const vector = initializeParameters(parametersOf(model), 'seed');
 * const file = writeModel(embedParameters(model, vector));
 */
export { checkModel } from './check-model.ts';
export { describeNode } from './describe-node.ts';
export { OnnxError } from './errors.ts';
export { checkExternalLocation, type ReadExternal } from './external-data.ts';
export { type GptConfig, gpt } from './gpt.ts';
export * from './graph-builder.ts';
export { inferNode, inferShapes, inferSubgraph, type KnownValue, type KnownValues } from './infer-shapes.ts';
export * from './model.ts';
export { nameWeights } from './name-weights.ts';
export {
  embedParameters,
  type InitialDistribution,
  initializeParameters,
  initialPieces,
  type ParameterDeclaration,
  parametersKey,
  parametersOf,
} from './parameters.ts';
export { type Polynomial, parse as parsePolynomial } from './polynomial.ts';
export { type Needed, neededFor, pruneModel } from './prune.ts';
export { readModel } from './read-model.ts';
export { replaceHead } from './replace-head.ts';
export { withRunnableOpset } from './runnable-opset.ts';
export { simplifyModel } from './simplify/simplify-model.ts';
export { cnn } from './small-networks.ts';
export {
  allNames,
  allNodes,
  capturedValues,
  givenNames,
  mapSubgraphs,
  renameGraph,
  renameValues,
  subgraphsOf,
  usedValues,
} from './subgraphs.ts';
export { withRawColumns } from './table-export.ts';
export { tableHeadOf } from './table-heads.ts';
export { piecewiseWidthOf, type TableArchitecture, tableMlp, tableNetwork } from './table-network.ts';
export { countOf } from './tensor-data.ts';
export { tensorPieces } from './tensor-pieces.ts';
export { upgradeModel } from './upgrade/upgrade-model.ts';
export { writeModel, writeModelWithShapes } from './write-model.ts';
