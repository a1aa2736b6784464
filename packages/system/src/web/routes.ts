import type { HttpBindings } from '@hono/node-server';
import { type Context, Hono } from 'hono';
import { bodyBytesMax } from './defaults.ts';
import { Refusal } from './refusal.ts';

interface Bindings extends HttpBindings {
  /** Aborts when the client has gone, or the server closes. */
  readonly signal: AbortSignal;
  /** What the client receives for an error. The server's operator hears of faults. */
  refusalOf(error: unknown): Refusal;
}

export type Routes = Hono<{ Bindings: Bindings }>;
export type Exchange = Context<{ Bindings: Bindings }>;

/** A handler throws `Refusal` for a request that gets no answer. Errors go to the server. */
export const createRoutes = (): Routes =>
  new Hono<{ Bindings: Bindings }>().onError((error) => {
    throw error;
  });

/**
 * Throws `Refusal`, with the remedy, above `bytesMax`. Hono's `bodyLimit` fails on a chunked body unless it may replace the
 * global `Request` and `Response` of the peer's process.
 */
export async function readBytes(
  { env: { incoming } }: Exchange,
  bytesMax: number,
  remedy: string,
): Promise<Buffer<ArrayBuffer>> {
  const tooLarge = (): Refusal =>
    new Refusal(`The request body exceeds the limit of ${bytesMax} bytes. ${remedy}`, {
      status: 413,
      code: 'request_too_large',
    });
  if (Number(incoming.headers['content-length']) > bytesMax) throw tooLarge();
  const chunks: Buffer[] = [];
  let size = 0;
  // The connection stays for the answer.
  for await (const chunk of incoming.iterator({ destroyOnReturn: false }) as AsyncIterable<Buffer>) {
    size += chunk.length;
    if (size > bytesMax) throw tooLarge();
    chunks.push(chunk);
  }
  return Buffer.concat(chunks);
}

/** The JSON of a request, whatever type its sender says it has. Throws `Refusal`. */
export async function readJson(exchange: Exchange): Promise<unknown> {
  const text = (await readBytes(exchange, bodyBytesMax, 'Send less text.')).toString();
  try {
    return JSON.parse(text);
  } catch (error) {
    const problem = text.trim() === '' ? 'it is empty' : (error as Error).message;
    throw new Refusal(`The request body is not valid JSON: ${problem}`, { status: 400, code: 'bad_json' });
  }
}
