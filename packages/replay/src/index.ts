/** Generative replay: keeps what absent peers taught, by training on samples that the shared model writes. */
export { GenerativeReplay } from './generative-replay.ts';
