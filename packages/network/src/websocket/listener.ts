import { once } from 'node:events';
import { createServer, type IncomingMessage, type RequestListener, type Server } from 'node:http';
import { createServer as createSecureServer } from 'node:https';
import type { AddressInfo, Socket } from 'node:net';
import {
  type Listener,
  type ListenerEvents,
  type Logger,
  TypedEventEmitter,
  type Upgrader,
} from '@libp2p/interface';
import { getThinWaistAddresses, ipPortToMultiaddr } from '@libp2p/utils';
import { type Multiaddr, multiaddr } from '@multiformats/multiaddr';
import { type WebSocket, WebSocketServer } from 'ws';
import { type Endpoint, endpointOf } from '../addresses/websocket-endpoint.ts';
import { webSocketHandshakeMs, webSocketOptions } from '../defaults.ts';
import { reasonOf } from '../errors.ts';
import { createLog } from '../log.ts';
import { type CertificateFiles, readCertificate, versionOf } from './certificate.ts';
import { WebSocketConnection } from './connection.ts';

const log = createLog('network:addresses');

export interface ListenerInit {
  readonly tls: CertificateFiles | undefined;
  readonly socketsMax: number;
  readonly upgrader: Upgrader;
  readonly log: Logger;
}

const upgradeRequired: RequestListener = (_, response) => {
  response.writeHead(426, { upgrade: 'websocket', connection: 'close' }).end('Upgrade Required\n');
};

/** Accepts WebSockets on any path. */
export class WebSocketListener extends TypedEventEmitter<ListenerEvents> implements Listener {
  readonly #init: ListenerInit;
  readonly #sockets = new Set<Socket>();
  readonly #closing = new AbortController();
  #listening: { readonly server: Server; addresses(): Multiaddr[] } | undefined;

  constructor(init: ListenerInit) {
    super();
    this.#init = init;
  }

  async listen(address: Multiaddr): Promise<void> {
    const { host, port, isSecure } = endpointOf(address) as Endpoint;
    const { server, name } = isSecure
      ? secureServer(this.#init.tls as CertificateFiles)
      : { server: createServer(upgradeRequired), name: undefined };
    const protocols = isSecure ? '/tls/ws' : '/ws';
    const upgrades = new WebSocketServer({ ...webSocketOptions, noServer: true, clientTracking: false });
    server.maxConnections = this.#init.socketsMax;
    // `ws` lifts this limit from a socket that it has upgraded.
    server.timeout = webSocketHandshakeMs;
    server.on('connection', (socket: Socket) => {
      this.#sockets.add(socket.once('close', () => this.#sockets.delete(socket)));
    });
    server.on('upgrade', (request, socket, head) =>
      upgrades.handleUpgrade(request, socket, head, (webSocket) =>
        this.#accept(webSocket, request, protocols),
      ),
    );
    await once(server.listen({ host, port, ipv6Only: host.includes(':') }), 'listening');
    server.on('error', (error) => log(() => `${address}: ${reasonOf(error)}`));
    const bound = (server.address() as AddressInfo).port;
    // Clients accept only the certificate's name, whichever interface it leads to.
    const places = (): Multiaddr[] =>
      name ? [multiaddr(`${name}/tcp/${bound}`)] : getThinWaistAddresses(address, bound);
    this.#listening = { server, addresses: () => places().map((place) => place.encapsulate(protocols)) };
    this.safeDispatchEvent('listening');
  }

  getAddrs(): Multiaddr[] {
    return this.#listening?.addresses() ?? [];
  }

  updateAnnounceAddrs(): void {}

  async close(): Promise<void> {
    const server = this.#listening?.server;
    this.#listening = undefined;
    this.#closing.abort();
    for (const socket of this.#sockets) socket.destroy();
    if (server) await once(server.close(), 'close');
    this.safeDispatchEvent('close');
  }

  /** `X-Forwarded-For` is ignored: a client could forge it, and choose whom this peer dials back. */
  #accept(webSocket: WebSocket, { socket }: IncomingMessage, protocols: string): void {
    const { remoteAddress = '0.0.0.0', remotePort = 0 } = socket;
    const connection = new WebSocketConnection(webSocket, {
      remoteAddr: ipPortToMultiaddr(remoteAddress, remotePort).encapsulate(protocols),
      direction: 'inbound',
      log: this.#init.log,
    });
    this.#init.upgrader
      .upgradeInbound(connection, { signal: this.#closing.signal })
      .catch((error: Error) => connection.abort(error));
  }
}

/** Each new connection gets the certificate that is on disk. While the files are unusable, the previous one serves. */
function secureServer(files: CertificateFiles): {
  readonly server: Server;
  readonly name: string | undefined;
} {
  let version = versionOf(files);
  const { cert, key, host } = readCertificate(files);
  const server = createSecureServer({ cert, key, handshakeTimeout: webSocketHandshakeMs }, upgradeRequired);
  server.prependListener('connection', () => {
    const onDisk = versionOf(files);
    if (onDisk === version) return;
    version = onDisk;
    try {
      const renewed = readCertificate(files);
      server.setSecureContext({ cert: renewed.cert, key: renewed.key });
    } catch (error) {
      log(() => `keeping the previous certificate: ${reasonOf(error)}`);
    }
  });
  return { server, name: host };
}
