/** For our other packages only: any release may change these. */
export { drawToken, notFinite } from './draw-token.ts';
export { createSpeechDecoder } from './speech/speech-decoder.ts';
export { createTranscriber, detectLanguage, type Segment, type Transcriber } from './speech/transcriber.ts';
export { sizeOf, storageFor } from './storage.ts';
export { logNormalizer } from './token-scorer.ts';
export { checkpointAt, storageWithin } from './writer-copy.ts';
