/** Unmodified HyperDHT nodes in place of the public ones. Arguments: their IP addresses. */
import { createServer } from 'node:net';
import HyperDht from 'hyperdht';

const port = 49_737;
const hosts = process.argv.slice(2);
for (const host of hosts) {
  const bootstrap = host === hosts[0] ? [] : [`${hosts[0]}:${port}`];
  await HyperDht.bootstrapper(port, host, { host, bootstrap }).fullyBootstrapped();
}
// The harness waits for this port.
createServer().listen(port);
