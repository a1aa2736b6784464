/**
 * What a request asks of the model becomes an order, and orders wait in the line, where one after the other is written.
 * Other requests are answered meanwhile.
 */
import { createWebServer, isLoopback, makeKey } from '@murmuration/web';
import { clientNameOf } from './answers/model-name.ts';
import { portDefault } from './defaults.ts';
import type { Endpoint, EndpointInit } from './index.ts';
import { createModelRoutes } from './model-routes.ts';
import { refusalOf } from './refusal.ts';

/** Throws `WebError`. */
export async function createEndpoint(init: EndpointInit): Promise<Endpoint> {
  const { host = '127.0.0.1', port = portDefault, origins = [], onFault } = init;
  const key = init.key ?? (isLoopback(host) ? undefined : makeKey());
  const model = clientNameOf(init.model.name);
  const server = await createWebServer({
    name: 'endpoint',
    host,
    port,
    key,
    origins,
    remedies: {
      origin: (origin) => `To allow it, start the server with --origin ${origin}`,
      key: 'send the API key as "Authorization: Bearer KEY"',
    },
    routes: await createModelRoutes(init, model),
    refusalOf,
    ...(onFault && { onFault }),
  });
  return { url: `${server.url}/v1`, model, key, close: () => server.close() };
}
