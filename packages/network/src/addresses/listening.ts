import { createServer } from 'node:net';
import { networkInterfaces } from 'node:os';

/** Returns the multiaddrs for listening on all interfaces: IPv4 and, if available, IPv6. */
export function everywhere(port: number): string[] {
  const hasIpv6 = Object.values(networkInterfaces())
    .flat()
    .some((address) => address?.family === 'IPv6' && !address.internal);
  return [`/ip4/0.0.0.0/tcp/${port}`, ...(hasIpv6 ? [`/ip6/::/tcp/${port}`] : [])];
}

/** Finds an unused TCP port, so that IPv4 and IPv6 can listen on the same one. */
export function freePort(): Promise<number> {
  const server = createServer();
  return new Promise((resolve, reject) => {
    server.once('error', reject);
    server.listen(0, () => {
      const address = server.address();
      server.close(() => resolve(typeof address === 'object' && address ? address.port : 0));
    });
  });
}
