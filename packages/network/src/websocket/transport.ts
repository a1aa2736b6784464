/**
 * libp2p's WebSocket transport, on `ws`. `@libp2p/websockets` dials with Node's global `WebSocket`, which takes neither
 * a proxy nor certificate authorities and does not report why it failed. TLS only gets a connection through firewalls:
 * inside it, the secret of a closed run and Noise apply as on TCP, so a proxy that decrypts TLS sees ciphertext.
 */
import { type ComponentLogger, type Transport, transportSymbol } from '@libp2p/interface';
import { isAddress, parseAddress } from '../addresses/address.ts';
import { type Endpoint, endpointOf, isWebSocket } from '../addresses/websocket-endpoint.ts';
import { NetworkError } from '../errors.ts';
import { type CertificateFiles, readCertificate } from './certificate.ts';
import { openWebSocket } from './connect.ts';
import { WebSocketConnection } from './connection.ts';
import { WebSocketListener } from './listener.ts';

export interface WebSocketsInit {
  readonly tls: CertificateFiles | undefined;
  readonly socketsMax: number;
}

export const webSockets =
  ({ tls, socketsMax }: WebSocketsInit) =>
  ({ logger }: { readonly logger: ComponentLogger }): Transport => {
    const log = logger.forComponent('libp2p:websockets');
    return {
      [transportSymbol]: true,
      [Symbol.toStringTag]: 'websockets',
      dialFilter: (addresses) => addresses.filter(isWebSocket),
      listenFilter: (addresses) => addresses.filter(isWebSocket),
      createListener: ({ upgrader }) => new WebSocketListener({ tls, socketsMax, upgrader, log }),
      async dial(remoteAddr, options) {
        const socket = await openWebSocket(endpointOf(remoteAddr) as Endpoint, options.signal);
        const connection = new WebSocketConnection(socket, { remoteAddr, direction: 'outbound', log });
        return options.upgrader.upgradeOutbound(connection, options).catch((error: Error) => {
          connection.abort(error);
          throw error;
        });
      },
    };
  };

/** Throws `NetworkError` `bad-certificate` if others could not connect to a `/tls/ws` address in `listen`. */
export function checkCertificate(init: {
  readonly listen?: readonly string[] | undefined;
  readonly announce?: readonly string[] | undefined;
  readonly tls?: CertificateFiles | undefined;
}): void {
  const { listen = [], announce = [], tls } = init;
  const address = listen.find((text) => isAddress(text) && endpointOf(parseAddress(text))?.isSecure);
  if (address === undefined) return;
  if (!tls)
    throw new NetworkError(
      `Cannot listen on ${address}: TLS needs a certificate. Pass --tls-cert with a PEM file, or listen on ` +
        '/ip4/127.0.0.1/tcp/PORT/ws behind a reverse proxy.',
      { code: 'bad-certificate', address },
    );
  if (readCertificate(tls).host === undefined && !announce.map(parseAddress).some(isWebSocket))
    throw new NetworkError(
      `Cannot tell others where to connect: ${tls.cert} has no subject alternative name without a wildcard. ` +
        'Pass --announce /dns/NAME/tcp/443/tls/ws.',
      { code: 'bad-certificate', path: tls.cert },
    );
}
