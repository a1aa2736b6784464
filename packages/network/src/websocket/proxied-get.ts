/** HTTP downloads by the proxy settings and authorities of peers' connections. Node's `fetch` ignores `HTTPS_PROXY` and the system's store. */
import { type IncomingMessage, request } from 'node:http';
import { withSocket } from './connect.ts';

export interface GetInit {
  readonly headers: Headers;
  readonly signal: AbortSignal;
}

/** As in the Fetch standard. */
const redirectsMax = 20;
const redirects: readonly number[] = [301, 302, 303, 307, 308];
const withoutBody: readonly number[] = [204, 205, 304];

async function getOnce(url: URL, { headers, signal }: GetInit): Promise<Response> {
  const host = url.hostname.replace(/^\[|\]$/g, '');
  const endpoint = { host, port: Number(url.port || 443), isSecure: true, path: url.pathname + url.search };
  if (url.protocol !== 'https:') return fetch(url, { headers, signal, redirect: 'manual' });
  const sent = {
    'user-agent': 'node',
    ...Object.fromEntries(headers),
    host: url.host,
    'accept-encoding': 'identity',
  };
  return withSocket(endpoint, signal, async (socket) => {
    const answer = await new Promise<IncomingMessage>((resolve, reject) => {
      request({ path: endpoint.path, headers: sent, signal, createConnection: () => socket }, resolve)
        .on('error', reject)
        .end();
    });
    const { statusCode: status = 0, headersDistinct } = answer;
    return new Response(withoutBody.includes(status) ? null : ReadableStream.from(answer), {
      status,
      headers: Object.entries(headersDistinct).map(([name, values = []]): [string, string] => [
        name,
        values.join(', '),
      ]),
    });
  });
}

/** A GET request that follows redirects, each through `HTTPS_PROXY` if that applies. `Authorization` stays with its origin. */
export async function proxiedGet(address: string, init: GetInit): Promise<Response> {
  const headers = new Headers(init.headers);
  let url = new URL(address);
  for (let count = 0; count <= redirectsMax; count++) {
    const response = await getOnce(url, { ...init, headers });
    const location = response.headers.get('location');
    if (location === null || !redirects.includes(response.status)) return response;
    await response.body?.cancel();
    const next = new URL(location, url);
    if (next.origin !== url.origin) headers.delete('authorization');
    url = next;
  }
  throw new Error(`more than ${redirectsMax} redirects`);
}
