/// <reference path="./nat-api.d.ts" />
/**
 * Asks the router of a home to forward our port: by NAT-PMP, else by UPnP. A mapping lives two hours and is renewed,
 * because routers forget them when they restart. The libraries are slow to load, and only peers behind a router need them.
 */
import { networkInterfaces } from 'node:os';
import { isPrivateIp } from '@libp2p/utils';
import NatPmp from '@silentbot1/nat-api/lib/pmp/index.js';
import { mappingSeconds, pmpMs, upnpMs } from '../defaults.ts';
import { limited } from '../limited.ts';
import { routerName } from './router-name.ts';

/** The router's response to a port-forwarding request. */
export interface PortMapping {
  /** The external address; absent if no port is forwarded. */
  readonly address?: string;
  /** The mapping method, or why there is no address. */
  readonly reason: string;
  /** The router's name, if reported by UPnP. */
  readonly router?: string;
}

/** Returns this machine's LAN address if all its IPv4 addresses are private (behind NAT); otherwise `undefined`. */
export function hostBehindRouter(): string | undefined {
  const hosts = Object.values(networkInterfaces())
    .flat()
    .flatMap((address) => (address?.family === 'IPv4' && !address.internal ? [address.address] : []));
  return hosts.every((host) => isPrivateIp(host) === true) ? hosts[0] : undefined;
}

const mapped = (host: string, port: number, how: string): PortMapping =>
  isPrivateIp(host) === false
    ? { address: `/ip4/${host}/tcp/${port}`, reason: how }
    : { reason: `the router is behind another NAT: its external address is ${host}` };

async function byPmp(port: number, signal: AbortSignal): Promise<PortMapping> {
  const { gateway4async } = await import('default-gateway');
  const { gateway } = await gateway4async();
  const client = new NatPmp(gateway);
  try {
    return await abandoning(pmpMs, signal, async () => {
      const { public: external } = await client.portMapping({
        public: port,
        private: port,
        type: 'tcp',
        ttl: mappingSeconds,
      });
      return mapped(await client.externalIp(), external, 'NAT-PMP');
    });
  } finally {
    await client.close();
  }
}

async function byUpnp(port: number, signal: AbortSignal): Promise<PortMapping> {
  const { default: NatUpnp } = await import('@silentbot1/nat-api/lib/upnp/index.js');
  const client = new NatUpnp({ permanentFallback: true });
  let router: string | undefined;
  try {
    return await abandoning(upnpMs, signal, async (either) => {
      const { gateway } = await client.findGateway();
      router = await routerName(gateway.url, either).catch(() => undefined);
      await client.portMapping({
        public: port,
        private: port,
        protocol: 'TCP',
        ttl: mappingSeconds,
        description: 'murmuration',
      });
      return { ...mapped(await client.externalIp(), port, 'UPnP'), ...(router && { router }) };
    });
  } catch (error) {
    if (router === undefined) throw error;
    return { reason: 'the router does not allow port forwarding by UPnP', router };
  } finally {
    await client.destroy().catch(() => undefined);
  }
}

const aborted = (signal: AbortSignal): Promise<never> =>
  new Promise((_, reject) => {
    if (signal.aborted) reject(signal.reason);
    signal.addEventListener('abort', () => reject(signal.reason), { once: true });
  });

/** The libraries take no signal, so their work is left behind when the time is over. */
const abandoning: typeof limited = (ms, signal, work) =>
  limited(ms, signal, (either) => Promise.race([aborted(either), work(either)]));

/** Asks for a port; never rejects. */
export async function mapPort(port: number, signal: AbortSignal): Promise<PortMapping> {
  for (const ask of [byPmp, byUpnp])
    try {
      return await ask(port, signal);
    } catch {
      // The other way is tried; most routers know one of them.
    }
  return { reason: 'the router offers no automatic port forwarding (NAT-PMP, UPnP)' };
}
