/**
 * A small web server for a machine's own use, or behind a proxy: who may ask, paths, and answers whole or piece by piece.
 *
 * @example
 * const server = await createWebServer({
 *   name: 'page',
 *   host: '127.0.0.1',
 *   port: 0,
 *   routes: [{ method: 'GET', path: '/time', handle: ({ response }) => sendJson(response, 200, { now: Date.now() }) }],
 * });
 * console.log(await (await fetch(`${server.url}/time`)).json());
 * await server.close();
 */
export { readBytes, readJson } from './body.ts';
export { bodyBytesMax } from './defaults.ts';
export { WebError } from './errors.ts';
export { createEventStream, type EventStream } from './event-stream.ts';
export { checkListening } from './listening.ts';
export { isLoopback } from './loopback.ts';
export { Refusal, type RefusalFacts } from './refusal.ts';
export type { Exchange, Route } from './routes.ts';
export { sendJson } from './send-json.ts';
export { createWebServer, makeKey, type WebServer, type WebServerInit } from './server.ts';
