import { InvalidArgumentError } from 'commander';

/** Where a server of this machine is reached. */
export interface Listening {
  readonly host: string;
  readonly port: number;
}

/** A port, perhaps after a host: `8080`, `0.0.0.0:8080`, `[::1]:8080`. */
export function parseListening(text: string): Listening {
  const [, bracketed, plain, port = ''] = /^(?:(?:\[([^\]]+)\]|([^:]+)):)?(\d{1,5})$/.exec(text) ?? [];
  if (port !== '' && Number(port) <= 65_535)
    return { host: bracketed ?? plain ?? '127.0.0.1', port: Number(port) };
  throw new InvalidArgumentError(
    'Expected a port up to 65535, or host:port such as 0.0.0.0:8080 or [::]:8080.',
  );
}
