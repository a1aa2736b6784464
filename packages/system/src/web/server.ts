import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import { closingMs, connectionsMax, headersTimeoutMs, keyBytes, requestTimeoutMs } from './defaults.ts';
import { WebError } from './errors.ts';
import { createGate, type Remedies } from './gate.ts';
import { listen } from './listening.ts';
import { isLoopback } from './loopback.ts';
import { Refusal } from './refusal.ts';
import { findRoute, type Route, routeAt } from './routes.ts';
import { sendJson } from './send-json.ts';

export interface WebServerInit {
  /** What it is, in messages: `endpoint`. */
  readonly name: string;
  readonly host: string;
  /** 0 takes a free one. */
  readonly port: number;
  /** What clients must send as `Authorization: Bearer KEY`; absent: nothing. */
  readonly key?: string | undefined;
  /** Web pages of others that may use it, such as `https://example.org`; `*` is all of them. */
  readonly origins?: readonly string[];
  readonly remedies?: Remedies;
  readonly routes: readonly Route[];
  /** What a client hears of an error. Others than `Refusal` may name files of this machine. */
  refusalOf?(error: unknown): Refusal;
  /** Hears why a request got no answer though nothing is wrong with it. */
  onFault?(error: unknown): void;
}

export interface WebServer {
  /** Without a path. */
  readonly url: string;
  /** Ends answers that are under way, and tells their clients. */
  close(): Promise<void>;
}

const gone = new Error('the client disconnected');

/** Short enough for an address that ends in it to fit into a narrow terminal. */
export const makeKey = (): string => randomBytes(keyBytes).toString('base64url');

const faultOf = (error: unknown): Refusal =>
  error instanceof Refusal
    ? error
    : new Refusal(
        "Internal server error. See the server's log.",
        { status: 500, type: 'server_error' },
        { cause: error },
      );

/** Letters that a header can carry. */
function checkKey(key: string): void {
  if (/^[\x21-\x7e]+$/.test(key)) return;
  throw new WebError('key: must consist of ASCII characters without spaces.', {
    code: 'bad-option',
    option: 'key',
  });
}

/** Throws `WebError`. */
export async function createWebServer(init: WebServerInit): Promise<WebServer> {
  const { name, host, port, key, origins = [], remedies = {}, routes, refusalOf = faultOf, onFault } = init;
  if (key !== undefined) checkKey(key);
  const gate = createGate({ name, isLocal: isLoopback(host), key, origins, remedies });
  /** Requests that have no whole answer yet. */
  const open = new Map<AbortController, Promise<void>>();
  const closing = (): Refusal =>
    new Refusal(`The ${name} is shutting down. Retry when it is running again.`, {
      status: 503,
      type: 'server_error',
    });

  async function answer(
    request: IncomingMessage,
    response: ServerResponse,
    signal: AbortSignal,
  ): Promise<void> {
    response.setHeaders(new Map(Object.entries(gate.headersFor(request))));
    gate.check(request, routeAt(routes, request));
    if (request.method === 'OPTIONS') response.writeHead(204).end();
    else {
      const { route, rest } = findRoute(routes, request);
      await route.handle({ request, response, rest, signal });
    }
  }

  /** In an answer that has begun the refusal is one of its events. */
  function refuse(response: ServerResponse, refusal: Refusal): void {
    if (response.headersSent) response.end(`data: ${JSON.stringify(refusal)}\n\n`);
    else {
      if (refusal.facts.retryAfter !== undefined) response.setHeader('retry-after', refusal.facts.retryAfter);
      sendJson(response, refusal.facts.status, refusal);
    }
  }

  async function serve(
    request: IncomingMessage,
    response: ServerResponse,
    signal: AbortSignal,
  ): Promise<void> {
    try {
      await answer(request, response, signal);
    } catch (error) {
      if (response.destroyed || request.errored || signal.reason === gone) return;
      const refusal = refusalOf(signal.aborted ? signal.reason : error);
      if (refusal.facts.status === 500) onFault?.(error);
      refuse(response, refusal);
    }
  }

  const server = createServer(
    { requestTimeout: requestTimeoutMs, headersTimeout: headersTimeoutMs },
    (request, response) => {
      const controller = new AbortController();
      const closed = Promise.withResolvers<void>();
      open.set(controller, closed.promise);
      response.once('close', () => {
        controller.abort(gone);
        open.delete(controller);
        closed.resolve();
      });
      void serve(request, response, controller.signal);
    },
  );
  server.maxConnections = connectionsMax;
  const url = await listen(server, host, port);

  return {
    url,
    async close() {
      const closed = once(server, 'close');
      server.close();
      for (const controller of open.keys()) controller.abort(closing());
      const deadline = setTimeout(() => server.closeAllConnections(), closingMs);
      await Promise.all(open.values());
      server.closeIdleConnections();
      await closed;
      clearTimeout(deadline);
    },
  };
}
