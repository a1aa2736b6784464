import { silenceMs, unreadBytesMax } from './defaults.ts';
import type { Exchange } from './routes.ts';

const headers = {
  'content-type': 'text/event-stream; charset=utf-8',
  'transfer-encoding': 'chunked',
  'cache-control': 'no-cache',
  // nginx would collect the answer before it passes it on.
  'x-accel-buffering': 'no',
};

/**
 * Answers in server-sent events, and ends them as OpenAI's clients expect. The answer begins with the first event, or after
 * a long silence, so that an earlier refusal keeps its status. Hono's `streamSSE` begins at once, and has no limit of unread bytes.
 */
export function sendEvents(
  exchange: Exchange,
  produce: (send: (data: unknown) => void) => Promise<unknown>,
): Promise<Response> {
  const { outgoing, refusalOf } = exchange.env;
  const answer = Promise.withResolvers<Response>();
  const { readable, writable } = new TransformStream(
    {},
    new ByteLengthQueuingStrategy({ highWaterMark: unreadBytesMax }),
  );
  const writer = writable.getWriter();
  let hasBegun = false;
  function write(event: string): void {
    if (outgoing.destroyed) return;
    if (!hasBegun) answer.resolve(exchange.body(readable, 200, headers));
    hasBegun = true;
    writer.write(Buffer.from(`${event}\n\n`)).catch(() => undefined);
    silence.refresh();
    if ((writer.desiredSize ?? 0) < 0) outgoing.destroy();
  }
  const send = (data: unknown): void => write(`data: ${JSON.stringify(data)}`);
  const silence = setTimeout(() => write(': more will come'), silenceMs);
  outgoing.once('close', () => clearTimeout(silence));
  produce(send)
    .then(
      () => write('data: [DONE]'),
      (error: unknown) => (hasBegun ? send(refusalOf(error)) : answer.reject(error)),
    )
    .then(() => writer.close())
    .catch(() => undefined);
  return answer.promise;
}
