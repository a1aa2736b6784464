/**
 * The server of the home screen. Its routes can read any folder, so it is apart from every dashboard's, listens on loopback
 * only, and has a new key at each start. `?run=ID` selects a run for the routes of a dashboard.
 */
import { describeIssues } from '@murmuration/base';
import {
  createEventStream,
  createWebServer,
  type Exchange,
  isLoopback,
  makeKey,
  Refusal,
  type Route,
  readJson,
  sendJson,
  WebError,
} from '@murmuration/system/web';
import { homePortDefault, ticketMs } from './defaults.ts';
import { type HomeActions, homeFields, type Problem } from './home-actions.ts';
import { type Dashboard, fileRoutes, listenFrom, type Page } from './page.ts';

interface HomeInit {
  readonly host?: string | undefined;
  readonly port?: number | undefined;
  readonly actions: HomeActions;
  dashboardOf(run: string): Promise<Dashboard>;
  problemOf(error: unknown): Problem;
}

async function act(actions: HomeActions, { request, response, rest, signal }: Exchange): Promise<void> {
  if (!Object.hasOwn(homeFields, rest))
    throw new Refusal(`Unknown action ${JSON.stringify(rest)}.`, { status: 404, code: 'unknown_action' });
  const name = rest as keyof HomeActions;
  const body = await readJson(request);
  const { data, error } = homeFields[name].safeParse(body);
  if (error)
    throw new Refusal(`Invalid request: ${describeIssues(error, body)}`, {
      status: 400,
      code: 'invalid_value',
    });
  const stream = name === 'review' ? createEventStream(response) : undefined;
  const answer = await actions[name](data as never, {
    signal,
    onNews: (news) => stream?.send(news),
  });
  if (!stream) return sendJson(response, 200, answer ?? {});
  stream.send(answer);
  stream.finish();
}

/** Other users of a machine can read a browser's command line, so that gets a single-use ticket in place of the key. */
function ticketRoutes(key: string): readonly Route[] {
  const tickets = new Map<string, string>();
  return [
    {
      method: 'POST',
      path: '/ticket/',
      handle({ response, rest: link }) {
        const ticket = makeKey();
        tickets.set(ticket, `/#${key}${link && `/join/${encodeURIComponent(link)}`}`);
        setTimeout(() => tickets.delete(ticket), ticketMs).unref();
        sendJson(response, 200, { path: `/enter/${ticket}` });
      },
    },
    {
      method: 'GET',
      path: '/enter/',
      isOpen: true,
      handle({ response, rest: ticket }) {
        response.writeHead(303, { location: tickets.get(ticket) ?? '/', 'cache-control': 'no-store' }).end();
        tickets.delete(ticket);
      },
    },
  ];
}

/** Throws `WebError`. */
export async function createHome({
  host = '127.0.0.1',
  port,
  actions,
  dashboardOf,
  problemOf,
}: HomeInit): Promise<Page> {
  // Such a name may resolve to any address.
  if (!isLoopback(host) || host.endsWith('.localhost'))
    throw new WebError(
      `Cannot serve the home screen on ${host}: it can read any folder, so it listens on loopback only. Pass only a port with --listen, or --store for a run's dashboard.`,
      { code: 'not-listening', host },
    );
  const key = makeKey();
  const ofRun = (method: Route['method'], path: string): Route => ({
    method,
    path,
    async handle(exchange) {
      const { routes } = await dashboardOf(
        new URLSearchParams(exchange.request.url?.split('?')[1]).get('run') ?? '',
      );
      await routes.find((route) => route.path === path)?.handle(exchange);
    },
  });
  const routes: readonly Route[] = [
    ...fileRoutes('home'),
    ...ticketRoutes(key),
    { method: 'POST', path: '/home/', handle: (exchange) => act(actions, exchange) },
    ofRun('GET', '/updates'),
    ofRun('POST', '/do/'),
    ofRun('POST', '/chat'),
    ofRun('POST', '/transcribe/'),
  ];
  function refusalOf(error: unknown): Refusal {
    const { code, message } = problemOf(error);
    return new Refusal(message, error instanceof Refusal ? error.facts : { status: 409, code });
  }
  const init = { name: 'home screen', host, key, routes, refusalOf };
  const { url, close } = await (port === undefined
    ? listenFrom(init, homePortDefault)
    : createWebServer({ ...init, port }));
  return { address: `${url}/#${key}`, close };
}
