/** A web server on Hono, for a machine's own use or behind a proxy: who may ask, and answers whole or piece by piece. */
export { bodyBytesMax } from './defaults.ts';
export { WebError } from './errors.ts';
export { sendEvents } from './event-stream.ts';
export { checkListening, isLoopback } from './listening.ts';
export { invalidValue, Refusal, type RefusalFacts } from './refusal.ts';
export { createRoutes, type Exchange, type Routes, readBytes, readJson } from './routes.ts';
export { createWebServer, makeKey, type WebServer, type WebServerInit } from './server.ts';
