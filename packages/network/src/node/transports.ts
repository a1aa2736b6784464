import { tcp } from '@libp2p/tcp';
import type { Libp2pOptions } from 'libp2p';
import type { CertificateFiles } from '../websocket/certificate.ts';
import { webSockets } from '../websocket/transport.ts';
import type { DialFloor } from './dial-floor.ts';

/** The ways to carry a connection. libp2p takes for each address the one that understands it. */
export const transports = (
  socketsMax: number,
  tls: CertificateFiles | undefined,
  floor: DialFloor,
): NonNullable<Libp2pOptions['transports']> =>
  [
    tcp({
      dialOpts: { noDelay: true },
      listenOpts: { noDelay: true },
      maxConnections: socketsMax,
    }),
    webSockets({ tls, socketsMax }),
  ].map((create) => (components) => floor.guard(create(components), components.events));
