/**
 * The server of the home screen. Its routes can read any folder, so it is apart from every dashboard's, listens on loopback
 * only, and has a new key at each start. `?run=ID` selects a run for the routes of a dashboard.
 */
import { describeIssues } from '@murmuration/base';
import {
  createRoutes,
  type Exchange,
  isLoopback,
  makeKey,
  Refusal,
  readJson,
  sendEvents,
  WebError,
} from '@murmuration/system/web';
import { homePortDefault, ticketMs } from '../defaults.ts';
import { type Dashboard, fileRoutes, listen, type Page } from '../page.ts';
import { problemOf } from './problem.ts';
import { type HomeActions, homeFields } from './requests.ts';

interface HomeInit {
  readonly host?: string | undefined;
  readonly port?: number | undefined;
  readonly actions: HomeActions;
  dashboardOf(run: string): Promise<Dashboard>;
}

async function act(actions: HomeActions, asked: string, exchange: Exchange): Promise<Response> {
  if (!Object.hasOwn(homeFields, asked))
    throw new Refusal(`Unknown action ${JSON.stringify(asked)}.`, { status: 404, code: 'unknown_action' });
  const name = asked as keyof HomeActions;
  const body = await readJson(exchange);
  const { data, error } = homeFields[name].safeParse(body);
  if (error)
    throw new Refusal(`Invalid request: ${describeIssues(error, body)}`, {
      status: 400,
      code: 'invalid_value',
    });
  const run = (onNews: (news: unknown) => void): Promise<unknown> =>
    actions[name](data as never, { signal: exchange.env.signal, onNews });
  if (name === 'review') return sendEvents(exchange, (send) => run(send).then(send));
  return exchange.json((await run(() => undefined)) ?? {});
}

/** Throws `WebError`. */
export async function createHome({
  host = '127.0.0.1',
  port,
  actions,
  dashboardOf,
}: HomeInit): Promise<Page> {
  // Such a name may resolve to any address.
  if (!isLoopback(host) || host.endsWith('.localhost'))
    throw new WebError(
      `Cannot serve the home screen on ${host}: it can read any folder, so it listens on loopback only. Pass only a port with --listen, or --store for a run's dashboard.`,
      { code: 'not-listening', host },
    );
  const key = makeKey();
  /** Other users of a machine can read a browser's command line, so that gets a single-use ticket in place of the key. */
  const tickets = new Map<string, string>();
  function issueTicket(exchange: Exchange, link?: string): Response {
    const ticket = makeKey();
    tickets.set(ticket, `/#${key}${link ? `/join/${encodeURIComponent(link)}` : ''}`);
    setTimeout(() => tickets.delete(ticket), ticketMs).unref();
    return exchange.json({ path: `/enter/${ticket}` });
  }
  const openRoutes = fileRoutes('home').get('/enter/:ticket', (exchange) => {
    const ticket = exchange.req.param('ticket');
    const location = tickets.get(ticket) ?? '/';
    tickets.delete(ticket);
    return exchange.body(null, 303, { location, 'cache-control': 'no-store' });
  });
  const ofRun = async ({ req, env }: Exchange): Promise<Response> =>
    (await dashboardOf(req.query('run') ?? '')).routes.fetch(req.raw, env);
  const routes = createRoutes()
    .post('/ticket/', (exchange) => issueTicket(exchange))
    .post('/ticket/:link', (exchange) => issueTicket(exchange, exchange.req.param('link')))
    .post('/home/:name', (exchange) => act(actions, exchange.req.param('name'), exchange))
    .get('/updates', ofRun)
    .on('POST', ['/do/:name', '/chat', '/transcribe/:model'], ofRun);
  function refusalOf(error: unknown): Refusal {
    const { code, message } = problemOf(error);
    return new Refusal(message, error instanceof Refusal ? error.facts : { status: 409, code });
  }
  const init = { name: 'home screen', host, key, openRoutes, routes, refusalOf };
  const { url, close } = await listen(init, port, homePortDefault);
  return { address: `${url}/#${key}`, close };
}
