import { existsSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { watchRun } from '@murmuration/run';
import {
  createEventStream,
  createWebServer,
  makeKey,
  type Route,
  WebError,
  type WebServer,
  type WebServerInit,
} from '@murmuration/web';
import { actionRoutes } from './actions.ts';
import { portDefault, portsTried } from './defaults.ts';
import type { Page, PageInit } from './index.ts';
import { metricsText } from './metrics.ts';
import { Updates } from './updates.ts';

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
    "default-src 'none'; script-src 'self'; style-src 'self' 'unsafe-inline'; img-src 'self' data:; " +
    "connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'",
  'referrer-policy': 'no-referrer',
  'x-content-type-options': 'nosniff',
  'cache-control': 'no-cache',
};

function fileRoutes(): readonly Route[] {
  const folder = places.find((place) => existsSync(`${place}page.js`));
  if (folder === undefined)
    throw new Error(`The dashboard is not built: ${places[0]}page.js is missing. Run \`npm run build\`.`);
  return Object.entries(files).map(([path, { name, type }]) => ({
    method: 'GET',
    path,
    isOpen: true,
    handle({ response }) {
      response.writeHead(200, { ...headers, 'content-type': type });
      response.end(readFileSync(folder + name));
    },
  }));
}

const metricsRoute = (updates: Updates): Route => ({
  method: 'GET',
  path: '/metrics',
  handle({ response }) {
    response.writeHead(200, { 'content-type': 'text/plain; version=0.0.4; charset=utf-8' });
    response.end(metricsText(updates.look()));
  },
});

/** At the usual port, or at a later one if somebody has that: a page of another peer, most likely. */
async function listenFrom(init: Omit<WebServerInit, 'port'>, usualPort: number): Promise<WebServer> {
  const last = Math.min(usualPort + portsTried, 65_536);
  for (let port = usualPort; port < last; port++)
    try {
      return await createWebServer({ ...init, port });
    } catch (error) {
      if (!(error instanceof WebError && error.code === 'not-listening')) throw error;
    }
  return createWebServer({ ...init, port: 0 });
}

/** Opens the page. Throws `WebError`, and `RunError` `no-store` for a folder without a run. */
export async function createPage(init: PageInit): Promise<Page> {
  const {
    directory,
    host = '127.0.0.1',
    port,
    usualPort = portDefault,
    isPublic = false,
    actions,
    onFault,
  } = init;
  const key = isPublic ? undefined : (init.key ?? makeKey());
  const does = [
    ...Object.keys(actions?.does ?? {}),
    ...(['write', 'chat'] as const).filter((name) => actions?.[name]),
  ];
  const updates = new Updates(await watchRun(directory), {
    own: isPublic ? undefined : { does, store: directory, exports: actions?.exports },
    onFault: onFault ?? (() => undefined),
  });
  try {
    const served: Omit<WebServerInit, 'port'> = {
      name: 'dashboard',
      host,
      key,
      remedies: { key: 'open the full URL that `murmur page` prints' },
      routes: [
        ...fileRoutes(),
        {
          method: 'GET',
          path: '/updates',
          handle({ response, signal }) {
            updates.add(createEventStream(response), signal);
            signal.addEventListener('abort', () => response.end(), { once: true });
          },
        },
        ...(isPublic
          ? []
          : [metricsRoute(updates), ...(actions ? actionRoutes(actions, () => updates.tellAll()) : [])]),
      ],
      ...(onFault && { onFault }),
    };
    const server = await (port === undefined
      ? listenFrom(served, usualPort)
      : createWebServer({ ...served, port }));
    const url = server.url.replace('0.0.0.0', 'localhost');
    return {
      address: key === undefined ? `${url}/` : `${url}/#${key}`,
      async close() {
        updates.close();
        await server.close();
      },
    };
  } catch (error) {
    updates.close();
    throw error;
  }
}
