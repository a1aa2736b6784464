import { resolve } from 'node:path';
import type { PeerConfigInput } from '@murmuration/peer';
import { CliError } from '../errors.ts';
import type { PeerOptions } from './options.ts';

/** Throws `CliError` `bad-option` for a certificate that would not be used. */
export function tlsOf({ tlsCert, tlsKey, listen }: PeerOptions): PeerConfigInput['tls'] {
  if (tlsCert === undefined && tlsKey === undefined) return undefined;
  if (tlsCert === undefined)
    throw new CliError('--tls-key needs its certificate. Pass --tls-cert, too.', { code: 'bad-option' });
  if (!listen?.some((address) => /\/(tls\/ws|wss)\b/.test(address)))
    throw new CliError(
      '--tls-cert is for secure WebSockets. Pass --listen /ip4/0.0.0.0/tcp/443/tls/ws, too.',
      { code: 'bad-option' },
    );
  return { cert: resolve(tlsCert), ...(tlsKey !== undefined && { key: resolve(tlsKey) }) };
}
