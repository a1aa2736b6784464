/** For our other packages only: any release may change these. */

export { architectureKindOf, mlpNames } from './check-header.ts';
export { withMeanPooling } from './encoders/mean-pooling.ts';
export { entriesBelow } from './files/entries-below.ts';
export { carriedFilesOf, openGraphless } from './files/folder/graphless.ts';
export { openFolderWeights } from './files/folder/open-folder.ts';
export { isGguf } from './files/gguf/read-gguf.ts';
export { languageModelSizeAt } from './files/language-model-size.ts';
export { ollamaModelsIn } from './files/ollama-models.ts';
export { fixedRotaryLength } from './graph-of.ts';
export { decoderGraphOf } from './packed-graph-of.ts';
export { saveGraphless } from './saving/save-folder.ts';
export { saveWhisper, saveWhisperSettings } from './saving/whisper/save-whisper.ts';
export { isSpeechGraph, speechGraphOf, transcribingGraphsOf } from './speech/build-whisper.ts';
export { isSpeechModel, vocabularyOf, whisperOf } from './speech/whisper.ts';
export { withTrainedStop } from './trained-stop.ts';
export { isImageModel } from './vision/families.ts';
export { type ImageClassifier, imageClassifierOf } from './vision/image-classifier.ts';
export { preprocessingOf, preprocessorName } from './vision/preprocessing.ts';
export { weightRmsOf } from './weight-rms.ts';
