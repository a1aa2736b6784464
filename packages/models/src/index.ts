/**
 * Open language models as people have them on disk: a folder of Hugging Face, or a GGUF file. Their weights become the
 * initializers of a forward graph from tokens to logits, under the names that `transformers` gives them.
 *
 * @example
 * const checkpoint = openCheckpoint('smollm2');
 * const model = graphOf(checkpoint);
 */
export { checkArchitecture, mlpNames, weightShapes } from './check-header.ts';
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
export { withMeanPooling } from './encoders/mean-pooling.ts';
export { entriesBelow } from './files/entries-below.ts';
export { carriedFilesOf, openGraphless } from './files/folder/graphless.ts';
export { openFolderWeights, readConfig } from './files/folder/open-folder.ts';
export { safetensorsIn } from './files/folder/read-safetensors.ts';
export { isGguf } from './files/gguf/read-gguf.ts';
export { languageModelSizeAt } from './files/language-model-size.ts';
export { ggufDescriptionOf, readModelHeader } from './files/model-header.ts';
export { modelNameOf } from './files/model-name.ts';
export { ollamaModelsIn } from './files/ollama-models.ts';
export { isCheckpoint, openCheckpoint } from './files/open-checkpoint.ts';
export {
  classifierGraphOf,
  contextIn,
  contextOf,
  continuingGraphOf,
  fixedRotaryLength,
  graphOf,
  isEncoderGraph,
  keepingGraphOf,
} from './graph-of.ts';
export { adapterInputs } from './graphs/matrices.ts';
export { lazyGraphOf } from './lazy-graph-of.ts';
export { decoderGraphOf } from './packed-graph-of.ts';
export { hasPart, isPartWeight, partPrefix } from './part-names.ts';
export { addPart, neuronsFor } from './parts/add-part.ts';
export { mergePart } from './parts/merge-part.ts';
export { randomTrunk, type TrunkSizes } from './parts/random-trunk.ts';
export { checkpointIn, configIn, constantWeightsIn, licenceOf, modelTypeOf, originIn } from './remembered.ts';
export { byteTokenizerSource } from './saving/byte-tokenizer.ts';
export { hasGgufForm, type SaveGgufOptions, saveGguf } from './saving/gguf/save-gguf.ts';
export { saveGgufAdapters } from './saving/gguf/save-gguf-adapters.ts';
export { saveOllama } from './saving/ollama/save-ollama.ts';
export { saveLargeOnnx } from './saving/onnx/save-large-onnx.ts';
export { saveOnnx } from './saving/onnx/save-onnx.ts';
export { encodedBytesOf } from './saving/output.ts';
export { saveAdapters } from './saving/save-adapters.ts';
export { saveClassifier, saveFolder, saveGraphless } from './saving/save-folder.ts';
export { classifierTokenizerFiles, tokenizerFiles } from './saving/tokenizer-files.ts';
export { saveWhisper, saveWhisperSettings } from './saving/whisper/save-whisper.ts';
export { withSpecialTokens } from './special-tokens.ts';
export { isSpeechGraph, speechGraphOf, transcribingGraphsOf } from './speech/build-whisper.ts';
export { isSpeechModel, vocabularyOf, whisperOf } from './speech/whisper.ts';
export { withTrainedStop } from './trained-stop.ts';
export { isImageModel } from './vision/families.ts';
export { type ImageClassifier, imageClassifierOf } from './vision/image-classifier.ts';
export { preprocessingOf } from './vision/preprocessing.ts';
export { weightRmsOf } from './weight-rms.ts';
