import { once } from 'node:events';
import { createServer, type Server } from 'node:http';
import { WebError } from './errors.ts';

const remedies: Readonly<Record<string, string>> = {
  EADDRINUSE: 'the port is in use',
  EACCES:
    'permission denied. The system reserves ports below 1024, and Windows also some for Hyper-V, WSL and Docker',
  EADDRNOTAVAIL: 'this machine does not have that address',
  ENOTFOUND: 'unknown host name',
};

/** Whether a host, as URLs have it, is this machine and reached from nowhere else. */
export const isLoopback = (host: string): boolean =>
  host === 'localhost' ||
  host.endsWith('.localhost') ||
  host === '::1' ||
  host === '[::1]' ||
  /^127(\.\d{1,3}){3}$/.test(host);

/** As URLs have it: IPv6 in brackets. */
const hostInUrl = (host: string): string => (host.includes(':') ? `[${host}]` : host);

/** Returns where the server listens, as a URL without a path. Throws `WebError` `not-listening`. */
export async function listen(server: Server, host: string, port: number): Promise<string> {
  try {
    await once(server.listen(port, host), 'listening');
  } catch (error) {
    const { code = '', message } = error as NodeJS.ErrnoException;
    throw new WebError(
      `Cannot listen on ${hostInUrl(host)}:${port}: ${remedies[code] ?? message}.`,
      {
        code: 'not-listening',
        host,
        port,
      },
      { cause: error },
    );
  }
  const address = server.address();
  const chosen = typeof address === 'object' ? address?.port : undefined;
  return `http://${hostInUrl(host)}:${chosen ?? port}`;
}

/** Throws what `listen` would throw, for whoever has long work to do before it. */
export async function checkListening(host: string, port: number): Promise<void> {
  const server = createServer();
  await listen(server, host, port);
  await new Promise((resolve) => server.close(resolve));
}
