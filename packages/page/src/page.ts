import { once } from 'node:events';
import { existsSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { type RunLink, watchRun } from '@murmuration/run';
import {
  createRoutes,
  createWebServer,
  makeKey,
  type Routes,
  sendEvents,
  WebError,
  type WebServer,
  type WebServerInit,
} from '@murmuration/system/web';
import { type Actions, actionRoutes } from './actions.ts';
import { portDefault, portsTried } from './defaults.ts';
import { metricsText } from './metrics.ts';
import { Updates } from './updates.ts';

export interface PageInit {
  /** The folder of the peer. */
  readonly directory: string;
  /** 127.0.0.1 unless given: only this machine reaches it. */
  readonly host?: string | undefined;
  /** 0 takes a free one; `usualPort` unless given. */
  readonly port?: number | undefined;
  /** Where it was the last time, so that a bookmark finds it; 7645 unless given. The next free one where that is taken. */
  readonly usualPort?: number | undefined;
  /** What the address ends in, and whoever has it may do what the page offers. One is made unless given. */
  readonly key?: string | undefined;
  /**
   * A page for everybody who can reach it: the run and its peers, nothing of this machine, nothing to do. It needs no key.
   */
  readonly isPublic?: boolean | undefined;
  /** A public page of a run that is open to strangers shows its addresses to volunteers, never its secret or invitation. */
  readonly link?: RunLink | undefined;
  /** On a public page: what the run is for, in the organizer's words. */
  readonly about?: string | undefined;
  /** What people can do from the page; none on a public one. */
  readonly actions?: Actions | undefined;
  /** Hears why a request got no answer though nothing is wrong with it. */
  onFault?(error: unknown): void;
}

export interface Page {
  /** What to open, key included. */
  readonly address: string;
  close(): Promise<void>;
}

/** Beside this file once it is compiled or bundled, and where the compiler puts it while it runs from its source. */
const places = ['browser/', '../dist/browser/'].map((place) =>
  fileURLToPath(new URL(place, import.meta.url)),
);

const files = {
  '/': { name: 'index.html', type: 'text/html; charset=utf-8' },
  '/page.js': { name: 'page.js', type: 'text/javascript; charset=utf-8' },
  '/page.css': { name: 'page.css', type: 'text/css; charset=utf-8' },
  '/icon.svg': { name: 'icon.svg', type: 'image/svg+xml' },
} as const;

/** The page runs no script but its own, asks nobody else, and is in no frame of others. */
const headers = {
  'content-security-policy':
    "default-src 'none'; script-src 'self'; style-src 'self' 'unsafe-inline'; img-src 'self' data:; media-src data:; " +
    "connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'",
  'referrer-policy': 'no-referrer',
  'x-content-type-options': 'nosniff',
  'cache-control': 'no-cache',
};

/** The script shows the home screen in an element of that id. */
export function fileRoutes(root: 'page' | 'home' = 'page'): Routes {
  const folder = places.find((place) => existsSync(`${place}page.js`));
  if (folder === undefined)
    throw new Error(`The dashboard is not built: ${places[0]}page.js is missing. Run \`npm run build\`.`);
  const routes = createRoutes();
  for (const [path, { name, type }] of Object.entries(files))
    routes.get(path, (exchange) => {
      const text = readFileSync(folder + name, 'utf8');
      const body = path === '/' ? text.replace('id="page"', `id="${root}"`) : text;
      return exchange.body(body, 200, { ...headers, 'content-type': type });
    });
  return routes;
}

/** At the `given` port. Else at the usual one, or at a later one if somebody has that: a page of another peer, most likely. */
export async function listen(
  init: Omit<WebServerInit, 'port'>,
  given: number | undefined,
  usualPort: number,
): Promise<WebServer> {
  if (given !== undefined) return createWebServer({ ...init, port: given });
  const last = Math.min(usualPort + portsTried, 65_536);
  for (let port = usualPort; port < last; port++)
    try {
      return await createWebServer({ ...init, port });
    } catch (error) {
      if (!(error instanceof WebError && error.code === 'not-listening')) throw error;
    }
  return createWebServer({ ...init, port: 0 });
}

/** The routes of one run. */
export interface Dashboard {
  readonly routes: Routes;
  close(): void;
}

export async function openDashboard({
  directory,
  isPublic,
  actions,
  link,
  about,
  onFault,
}: PageInit): Promise<Dashboard> {
  const does = [
    ...Object.keys(actions?.does ?? {}),
    ...(['chat', 'transcribe'] as const).filter((name) => actions?.[name]),
  ];
  const updates = new Updates(await watchRun(directory), {
    own: isPublic ? undefined : { does, store: directory, exports: actions?.exports },
    link,
    about,
    onFault: onFault ?? (() => undefined),
  });
  const routes = createRoutes().get('/updates', (exchange) =>
    sendEvents(exchange, async (send) => {
      updates.add({ send }, exchange.env.signal);
      await once(exchange.env.signal, 'abort');
    }),
  );
  const metricsType = { 'content-type': 'text/plain; version=0.0.4; charset=utf-8' };
  if (!isPublic)
    routes.get('/metrics', (exchange) => exchange.body(metricsText(updates.look()), 200, metricsType));
  if (!isPublic && actions)
    routes.route(
      '/',
      actionRoutes(actions, () => updates.tellAll()),
    );
  return { routes, close: () => updates.close() };
}

/** Opens the page. Throws `WebError`, and `RunError` `no-store` for a folder without a run. */
export async function createPage(init: PageInit): Promise<Page> {
  const { host = '127.0.0.1', port, usualPort = portDefault, isPublic = false, onFault } = init;
  const key = isPublic ? undefined : (init.key ?? makeKey());
  const dashboard = await openDashboard(init);
  try {
    const served: Omit<WebServerInit, 'port'> = {
      name: 'dashboard',
      host,
      key,
      remedies: { key: 'open the full URL that `murmur page` prints' },
      openRoutes: fileRoutes(),
      routes: dashboard.routes,
      onFault,
    };
    const server = await listen(served, port, usualPort);
    const url = server.url.replace('0.0.0.0', 'localhost');
    return {
      address: key === undefined ? `${url}/` : `${url}/#${key}`,
      async close() {
        dashboard.close();
        await server.close();
      },
    };
  } catch (error) {
    dashboard.close();
    throw error;
  }
}
