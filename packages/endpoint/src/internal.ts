/** For our other packages only: any release may change these. */

export { createSpeechEndpoint } from './endpoint.ts';
export type { TranscriptionInit } from './transcription-routes.ts';
