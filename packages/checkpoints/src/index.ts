/**
 * Open language models as people have them on disk: a folder of Hugging Face, or a GGUF file. Their weights become the
 * initializers of a forward graph from tokens to logits, under the names that `transformers` gives them.
 *
 * @example
 * const checkpoint = openCheckpoint('smollm2');
 * const model = graphOf(checkpoint);
 */

export { checkArchitecture, weightShapes } from './check-header.ts';
export type {
  ByteMatrix,
  Checkpoint,
  CheckpointAdapter,
  CheckpointTensor,
  ModelHeader,
  NibbleMatrix,
  Origin,
  Values,
} from './checkpoint.ts';
export { type Classifier, classifierOf } from './encoders/classifier-of.ts';
export { isEncoder } from './encoders/families.ts';
export { classifierTokenizerFiles } from './encoders/tokenizer-files.ts';
export { CheckpointError, type CheckpointErrorCode } from './errors.ts';
export { shardNames } from './files/folder/read-shards.ts';
export {
  ggufDescriptionOf,
  ggufHeaderIn,
  readConfig,
  readModelHeader,
  safetensorsIn,
} from './files/model-header.ts';
export { modelNameOf } from './files/model-name.ts';
export { isCheckpoint, openCheckpoint } from './files/open-checkpoint.ts';
export type { FileBytes } from './files/storage/file-bytes.ts';
export {
  type ContinuingOptions,
  classifierGraphOf,
  contextIn,
  contextOf,
  continuingGraphOf,
  graphOf,
  isEncoderGraph,
  keepingGraphOf,
} from './graph-of.ts';
export { adapterInputs } from './graphs/matrices.ts';
export { lazyGraphOf } from './lazy-graph-of.ts';
export { type AdapterNames, packedGraphOf } from './packed-graph-of.ts';
export { hasPart, isPartWeight, partPrefix } from './part-names.ts';
export { addPart, neuronsFor, parametersPerNeuron } from './parts/add-part.ts';
export { mergePart } from './parts/merge-part.ts';
export { randomTrunk, type TrunkSizes } from './parts/random-trunk.ts';
export {
  checkpointIn,
  configIn,
  constantWeightsIn,
  licenceOf,
  modelTypeOf,
  originIn,
  type TrainedWeights,
} from './remembered.ts';
export { byteTokenizerSource } from './saving/byte-tokenizer.ts';
export { hasGgufForm, type SaveGgufOptions, saveGguf } from './saving/gguf/save-gguf.ts';
export { saveGgufAdapters } from './saving/gguf/save-gguf-adapters.ts';
export { saveOllama } from './saving/ollama/save-ollama.ts';
export { saveLargeOnnx } from './saving/onnx/save-large-onnx.ts';
export { type SaveOnnxOptions, saveOnnx } from './saving/onnx/save-onnx.ts';
export { encodedBytesOf } from './saving/output.ts';
export { type SaveAdaptersOptions, saveAdapters } from './saving/save-adapters.ts';
export { type SaveFolderOptions, saveClassifier, saveFolder } from './saving/save-folder.ts';
export { tokenizerFiles } from './saving/tokenizer-files.ts';
export { withSpecialTokens } from './special-tokens.ts';
