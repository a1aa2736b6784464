/**
 * What a request asks of the model becomes an order, and orders wait in the line, from which they join the writer's batch.
 * Other requests are answered meanwhile.
 */
import { createWebServer, isLoopback, makeKey, type Routes } from '@murmuration/system/web';
import { clientNameOf } from './answers/model-name.ts';
import { portDefault } from './defaults.ts';
import { createModelRoutes, type ModelRoutesInit } from './model-routes.ts';
import { refusalOf } from './refusal.ts';
import { createTranscriptionRoutes, type TranscriptionInit } from './transcription-routes.ts';

export interface EndpointInit extends ModelRoutesInit {
  /** 127.0.0.1 unless given: only this machine reaches it. */
  readonly host?: string | undefined;
  /** 8080 unless given; 0 takes a free one. */
  readonly port?: number | undefined;
  /** What clients must send. Unless given, one is made where other machines reach the endpoint. */
  readonly key?: string | undefined;
  /** Web pages that may use it, such as `https://example.org`; `*` is all of them. None unless given. */
  readonly origins?: readonly string[] | undefined;
  /** Hears why a request got no answer though nothing is wrong with it. */
  onFault?(error: unknown): void;
}

export interface Endpoint {
  /** What clients call the base URL. */
  readonly url: string;
  /** What they call the model: the name of its run, with hyphens for blanks. */
  readonly model: string;
  /** Absent where none is needed. */
  readonly key: string | undefined;
  /** Ends answers that are being written, and tells their clients. */
  close(): Promise<void>;
}

type Listening = Omit<EndpointInit, keyof ModelRoutesInit>;

async function listen(init: Listening, model: string, routes: Routes): Promise<Endpoint> {
  const { host = '127.0.0.1', port = portDefault, origins, onFault } = init;
  const key = init.key ?? (isLoopback(host) ? undefined : makeKey());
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
    routes,
    refusalOf,
    onFault,
  });
  return { url: `${server.url}/v1`, model, key, close: () => server.close() };
}

/** Throws `WebError`. */
export async function createEndpoint(init: EndpointInit): Promise<Endpoint> {
  const name = clientNameOf(init.model.name);
  return listen(init, name, await createModelRoutes(init, name));
}

/** The same for a speech model. */
export function createSpeechEndpoint(init: Listening & TranscriptionInit): Promise<Endpoint> {
  const name = clientNameOf(init.model.name);
  return listen(init, name, createTranscriptionRoutes(init, name));
}
