import type { ServerResponse } from 'node:http';
import { silenceMs, unreadBytesMax } from './defaults.ts';

/** An answer in pieces, as server-sent events. It begins with the first event, or when it was silent for long. */
export interface EventStream {
  send(data: unknown): void;
  /** Says that this was all, as OpenAI's clients expect it. */
  finish(): void;
}

export function createEventStream(response: ServerResponse): EventStream {
  function write(event: string): void {
    if (response.destroyed || response.writableEnded) return;
    if (!response.headersSent)
      response.writeHead(200, {
        'content-type': 'text/event-stream; charset=utf-8',
        'cache-control': 'no-cache',
        // nginx would collect the answer before it passes it on.
        'x-accel-buffering': 'no',
      });
    response.write(`${event}\n\n`);
    silence.refresh();
    if (response.writableLength > unreadBytesMax) response.destroy();
  }
  const silence = setTimeout(() => write(': more will come'), silenceMs);
  response.once('close', () => clearTimeout(silence));
  return {
    send: (data) => write(`data: ${JSON.stringify(data)}`),
    finish() {
      write('data: [DONE]');
      response.end();
    },
  };
}
