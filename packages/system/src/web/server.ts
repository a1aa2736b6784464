import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { getRequestListener, type HttpBindings } from '@hono/node-server';
import { cors } from 'hono/cors';
import { methodNotAllowed } from 'hono/method-not-allowed';
import {
  closingMs,
  connectionsMax,
  headersTimeoutMs,
  keyBytes,
  preflightSeconds,
  requestTimeoutMs,
} from './defaults.ts';
import { WebError } from './errors.ts';
import { checkHost, checkKey, checkOrigin, type GateInit } from './gate.ts';
import { isLoopback, listen } from './listening.ts';
import { Refusal } from './refusal.ts';
import { createRoutes, type Exchange, type Routes } from './routes.ts';

export interface WebServerInit extends GateInit {
  readonly host: string;
  /** 0 takes a free one. */
  readonly port: number;
  /** For all that reach the server, also without its key. */
  readonly openRoutes?: Routes;
  readonly routes: Routes;
  /** What a client hears of an error. Others than `Refusal` may name files of this machine. */
  refusalOf?(error: unknown): Refusal;
  /** Hears why a request got no answer though nothing is wrong with it. */
  readonly onFault?: ((error: unknown) => void) | undefined;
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

function refuse(exchange: Exchange, refusal: Refusal): Response {
  const { status, retryAfter } = refusal.facts;
  if (retryAfter !== undefined) exchange.header('retry-after', `${retryAfter}`);
  return exchange.json(refusal, status);
}

/** Each request passes these in their order. */
function appOf(init: WebServerInit): Routes {
  const { host, origins = [], openRoutes = createRoutes(), routes } = init;
  const app = createRoutes();
  const known = routes.routes
    .filter(({ path }) => !path.includes(':'))
    .map(({ method, path }) => `${method} ${path}`);
  const origin = (asking: string): string | null =>
    origins.includes('*') || origins.includes(asking) ? asking : null;
  const onMethodNotAllowed = ({ req }: Exchange, [method]: string[]): never => {
    throw new Refusal(`Method ${req.method} is not allowed. Use ${method} ${req.path}`, {
      status: 405,
      code: 'method_not_allowed',
    });
  };
  return app
    .onError((error, exchange) => refuse(exchange, exchange.env.refusalOf(error)))
    .use(({ env }, next) => {
      if (isLoopback(host)) checkHost(env.incoming);
      checkOrigin(env.incoming, init);
      return next();
    })
    .use(cors({ origin, allowMethods: ['GET', 'POST'], maxAge: preflightSeconds }))
    .route('/', openRoutes)
    .use(({ env }, next) => {
      checkKey(env.incoming, init);
      return next();
    })
    .use(methodNotAllowed({ app, onMethodNotAllowed }))
    .route('/', routes)
    .notFound((exchange) => {
      const message = `Not found: ${exchange.req.path}. Available routes: ${known.join(', ')}`;
      return refuse(exchange, new Refusal(message, { status: 404, code: 'unknown_url' }));
    });
}

/** Throws `WebError`. */
export async function createWebServer(init: WebServerInit): Promise<WebServer> {
  const { name, host, port, key, onFault } = init;
  if (key !== undefined && !/^[\x21-\x7e]+$/.test(key))
    throw new WebError('key: must consist of ASCII characters without spaces.', {
      code: 'bad-option',
      option: 'key',
    });
  const app = appOf(init);
  /** Requests that have no whole answer yet. */
  const open = new Map<AbortController, Promise<unknown>>();

  function answer(request: Request, bindings: HttpBindings): Response | Promise<Response> {
    const { incoming, outgoing } = bindings;
    const controller = new AbortController();
    const { signal } = controller;
    open.set(controller, new Promise((resolve) => outgoing.once('close', resolve)));
    outgoing.once('close', () => {
      controller.abort(gone);
      open.delete(controller);
    });
    function refusalOf(error: unknown): Refusal {
      const refusal = (init.refusalOf ?? faultOf)(signal.aborted ? signal.reason : error);
      if (refusal.facts.status === 500 && !outgoing.destroyed && !incoming.errored) onFault?.(error);
      return refusal;
    }
    return app.fetch(request, { ...bindings, signal, refusalOf });
  }

  const server = createServer(
    { requestTimeout: requestTimeoutMs, headersTimeout: headersTimeoutMs },
    getRequestListener((request, bindings) => answer(request, bindings as HttpBindings), {
      overrideGlobalObjects: false,
    }),
  );
  server.maxConnections = connectionsMax;
  const url = await listen(server, host, port);

  return {
    url,
    async close() {
      const closed = once(server, 'close');
      server.close();
      const closing = new Refusal(`The ${name} is shutting down. Retry when it is running again.`, {
        status: 503,
        type: 'server_error',
      });
      for (const controller of open.keys()) controller.abort(closing);
      const deadline = setTimeout(() => server.closeAllConnections(), closingMs);
      await Promise.all(open.values());
      server.closeIdleConnections();
      await closed;
      clearTimeout(deadline);
    },
  };
}
