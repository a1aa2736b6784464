import type { IncomingMessage } from 'node:http';
import { bodyBytesMax } from './defaults.ts';
import { Refusal } from './refusal.ts';

/** Throws `Refusal`, with the remedy, above `bytesMax`. */
export async function readBytes(
  request: IncomingMessage,
  bytesMax: number,
  remedy: string,
): Promise<Buffer<ArrayBuffer>> {
  const tooLarge = (): Refusal =>
    new Refusal(`The request body exceeds the limit of ${bytesMax} bytes. ${remedy}`, {
      status: 413,
      code: 'request_too_large',
    });
  if (Number(request.headers['content-length']) > bytesMax) throw tooLarge();
  const chunks: Buffer[] = [];
  let size = 0;
  // The connection stays for the answer; Node reads past what is left of the request.
  for await (const chunk of request.iterator({ destroyOnReturn: false }) as AsyncIterable<Buffer>) {
    size += chunk.length;
    if (size > bytesMax) throw tooLarge();
    chunks.push(chunk);
  }
  return Buffer.concat(chunks);
}

/** The JSON of a request, whatever type its sender says it has. Throws `Refusal`. */
export async function readJson(request: IncomingMessage): Promise<unknown> {
  const text = (await readBytes(request, bodyBytesMax, 'Send less text.')).toString();
  try {
    return JSON.parse(text);
  } catch (error) {
    const problem = text.trim() === '' ? 'it is empty' : (error as Error).message;
    throw new Refusal(`The request body is not valid JSON: ${problem}`, { status: 400, code: 'bad_json' });
  }
}
