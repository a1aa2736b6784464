/**
 * Serves a model of text to programs that know OpenAI's interface: models, chats and completions, whole or piece by
 * piece. Each answer is by the model as it is at that time.
 *
 * @example
 * const endpoint = await createEndpoint({ model, port: 8080 });
 * console.log(endpoint.url); // http://127.0.0.1:8080/v1
 * await endpoint.close();
 */
export type { Answered } from './answers/answer-order.ts';
export { createEndpoint, createSpeechEndpoint, type Endpoint, type EndpointInit } from './endpoint.ts';
export type { TranscriptionInit } from './transcription-routes.ts';
