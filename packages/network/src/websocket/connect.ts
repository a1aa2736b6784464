/** Opens a WebSocket in layers: TCP, a CONNECT tunnel if there is a proxy, TLS, and the HTTP upgrade. */
import { once } from 'node:events';
import { type IncomingMessage, request } from 'node:http';
import { connect, isIP, type Socket } from 'node:net';
import tls from 'node:tls';
import { WebSocket } from 'ws';
import { authorityOf, type Endpoint } from '../addresses/websocket-endpoint.ts';
import { webSocketOptions } from '../defaults.ts';
import { authoritiesIn } from './certificate.ts';
import { blockedBy, ObstacleError } from './obstacle.ts';
import { type HttpProxy, proxyFor } from './proxy-settings.ts';

let trusted: tls.SecureContext | undefined;

/** Node's authorities, those of `NODE_EXTRA_CA_CERTS`, and those of the system. */
function trustedAuthorities(): tls.SecureContext {
  if (trusted) return trusted;
  const known = tls.getCACertificates('default').concat(tls.getCACertificates('system'));
  const extra = authoritiesIn(process.env.NODE_EXTRA_CA_CERTS);
  trusted = tls.createSecureContext({ ca: [...new Set([...known, ...extra])] });
  return trusted;
}

async function secured(socket: Socket, host: string, signal: AbortSignal): Promise<Socket> {
  const secureContext = trustedAuthorities();
  const secure = tls.connect({ socket, host, secureContext, ...(isIP(host) === 0 && { servername: host }) });
  secure.on('error', () => socket.destroy());
  await once(secure, 'secureConnect', { signal });
  return secure;
}

/** The proxy resolves the name, so a site needs no DNS. */
async function tunnel(socket: Socket, proxy: HttpProxy, to: Endpoint, signal: AbortSignal): Promise<void> {
  const path = authorityOf(to);
  const headers = { host: path, ...(proxy.authorization && { 'proxy-authorization': proxy.authorization }) };
  const asked = request({ method: 'CONNECT', path, headers, createConnection: () => socket });
  asked.on('error', () => socket.destroy()).end();
  const [answer] = (await once(asked, 'connect', { signal }).catch((error: unknown) => {
    throw signal.aborted ? error : new ObstacleError('proxy-refused');
  })) as [IncomingMessage];
  const {
    statusCode: status = 0,
    headers: { 'proxy-authenticate': schemes = 'Basic' },
  } = answer;
  if (status >= 200 && status < 300) return;
  // tinyproxy answers a wrong password with 401.
  if (status !== 407 && status !== 401) throw new ObstacleError('proxy-refused', status);
  throw new ObstacleError(/\bbasic\b/i.test(schemes) ? 'proxy-login' : 'proxy-login-scheme', status);
}

function upgraded(socket: Socket, endpoint: Endpoint, signal: AbortSignal): Promise<WebSocket> {
  const url = new URL(`${endpoint.isSecure ? 'wss' : 'ws'}://${authorityOf(endpoint)}`);
  url.pathname = endpoint.path;
  const webSocket = new WebSocket(url, { ...webSocketOptions, createConnection: () => socket });
  return new Promise((resolve, reject) => {
    signal.addEventListener('abort', () => reject(signal.reason), { once: true });
    webSocket.on('error', reject);
    webSocket.once('unexpected-response', (_, { statusCode }) =>
      reject(new ObstacleError('no-upgrade', statusCode)),
    );
    webSocket.once('open', () => {
      // The listener sends first, and its message must wait for a reader.
      webSocket.pause();
      resolve(webSocket);
    });
  });
}

/** Connects, through `HTTPS_PROXY` if it applies, and hands the socket to `use`. If that fails, the socket is closed. */
export async function withSocket<Result>(
  endpoint: Endpoint,
  signal: AbortSignal,
  use: (socket: Socket) => Promise<Result>,
): Promise<Result> {
  const proxy = proxyFor(endpoint, process.env);
  if (proxy === 'invalid') throw new ObstacleError('proxy-invalid');
  const { host, port } = proxy ?? endpoint;
  const tcp = connect({ host, port, noDelay: true });
  tcp.on('error', () => tcp.destroy());
  let isProxyReached = false;
  try {
    await once(tcp, 'connect', { signal });
    let socket = proxy?.isSecure ? await secured(tcp, host, signal) : tcp;
    isProxyReached = true;
    if (proxy) await tunnel(socket, proxy, endpoint, signal);
    if (endpoint.isSecure) socket = await secured(socket, endpoint.host, signal);
    return await use(socket);
  } catch (error) {
    tcp.destroy();
    const isProxyDown = proxy && !isProxyReached && !signal.aborted && !blockedBy(error);
    throw isProxyDown ? new ObstacleError('proxy-unreachable') : error;
  }
}

/** Resolves with a paused WebSocket. `blockedBy` explains the errors. */
export const openWebSocket = (endpoint: Endpoint, signal: AbortSignal): Promise<WebSocket> =>
  withSocket(endpoint, signal, (socket) => upgraded(socket, endpoint, signal));
