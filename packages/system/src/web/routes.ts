import type { IncomingMessage, ServerResponse } from 'node:http';
import { Refusal } from './refusal.ts';

export interface Exchange {
  readonly request: IncomingMessage;
  readonly response: ServerResponse;
  /** What follows the route's path. */
  readonly rest: string;
  /** Says that nobody wants the answer any more. */
  readonly signal: AbortSignal;
}

export interface Route {
  readonly method: 'GET' | 'POST';
  /** A path that ends in `/` stands for all below it, but for `/` itself. */
  readonly path: string;
  /** Whether it is for all that reach the server, also without its key. */
  readonly isOpen?: boolean;
  /** Throws `Refusal` for a request that gets no answer. */
  handle(exchange: Exchange): Promise<void> | void;
}

const isFolder = ({ path }: Route): boolean => path !== '/' && path.endsWith('/');

const pathOf = ({ url = '/' }: IncomingMessage): string => url.split('?')[0] ?? '/';

/** The route of a path, whatever is done there. */
export function routeAt(routes: readonly Route[], request: IncomingMessage): Route | undefined {
  const path = pathOf(request);
  return routes.find((one) => path === one.path || (isFolder(one) && path.startsWith(one.path)));
}

/** The route of a request, and what its path has more, decoded. Throws `Refusal` that says what there is. */
export function findRoute(
  routes: readonly Route[],
  request: IncomingMessage,
): { readonly route: Route; readonly rest: string } {
  const path = pathOf(request);
  const route = routeAt(routes, request);
  if (!route) {
    const known = routes.filter((one) => !isFolder(one)).map((one) => `${one.method} ${one.path}`);
    throw new Refusal(`Not found: ${path}. Available routes: ${known.join(', ')}`, {
      status: 404,
      code: 'unknown_url',
    });
  }
  if (request.method !== route.method)
    throw new Refusal(`Method ${request.method} is not allowed. Use ${route.method} ${route.path}`, {
      status: 405,
      code: 'method_not_allowed',
    });
  return { route, rest: decode(path.slice(route.path.length)) };
}

function decode(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    return text;
  }
}
