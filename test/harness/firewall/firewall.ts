/**
 * Sites whose only way out is an HTTP proxy, and a hub on port 443, in Linux network namespaces:
 *
 *     site 0 ─┐
 *             ├─ proxy ── hub (hub.consortium.test)
 *     site 1 ─┘
 *
 * The proxy's machine forwards no packets, so every other connection of a site times out. Only the proxy and the hub
 * resolve the hub's name. No namespace has a link to the real machine, and each lasts only as long as its processes.
 *
 * @example
 * const firewall = await createFirewall({ sites: 2 });
 * const [program, ...words] = [...firewall.hub.prefix, 'murmur', 'start', ...firewall.hubOptions];
 * spawn(program, words, { env: { ...process.env, ...firewall.hub.env } });
 * await firewall.remove(); // after the peers have ended
 */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createAuthority, issue } from '../../../packages/network/test/certificates.ts';
import { type Namespace, Processes, run } from '../namespaces.ts';
import { type Program, rootOf } from './programs.ts';
import { nginx, proxyPassword, proxyPort, proxyUser, squid, tinyproxy, upstreamPort } from './servers.ts';

export interface FirewallInit {
  readonly sites: number;
  /** Whether nginx holds port 443 and the certificate, instead of the hub's peer. */
  readonly reverseProxy?: boolean;
  /** Whether the proxy is a squid that decrypts TLS with a company CA, instead of a tinyproxy with a password. */
  readonly inspectsTls?: boolean;
}

export interface Machine {
  /** Put before a command, it runs the command on this machine, as the same process. */
  readonly prefix: readonly [string, ...string[]];
  /** To be laid over `process.env`. */
  readonly env: Readonly<Record<string, string>>;
}

export interface Firewall {
  readonly hub: Machine;
  /** Options of `murmur start` or `train` that make the hub's peer reachable on port 443. */
  readonly hubOptions: readonly string[];
  readonly sites: readonly Machine[];
  /** What the proxies have printed. tinyproxy prints a line with `CONNECT hub.consortium.test:443` for each tunnel. */
  log(): string;
  /** Bytes that a site has sent and received so far, with all headers. */
  bytesOf(site: number): { readonly sent: number; readonly received: number };
  remove(): Promise<void>;
}

export const hubName = 'hub.consortium.test';
/** Peers treat the ranges for documentation as private, so these are public ones. No packet leaves the namespaces. */
export const hubHost = '11.0.0.2';
const proxyHost = '11.0.0.1';

const noProxy = { https_proxy: '', HTTPS_PROXY: '', no_proxy: '', NO_PROXY: '', NODE_USE_ENV_PROXY: '' };

/** Why this cannot be built here, or `false`: the option `skip` of a test. Downloads the proxies on first use. */
export function whyNoFirewall({
  reverseProxy,
  inspectsTls,
}: Omit<FirewallInit, 'sites'> = {}): string | false {
  const programs: Program[] = [
    inspectsTls ? 'squid' : 'tinyproxy',
    ...(reverseProxy ? ['nginx' as const] : []),
  ];
  try {
    run(['unshare', '--net', '--mount', 'ip', 'link', 'add', 'name', 'one', 'type', 'veth']);
    run(['openssl', 'version']);
    for (const program of programs) rootOf(program);
    return false;
  } catch (error) {
    return `needs root on Linux, openssl, and Debian's ${programs.join(' and ')}: ${(error as Error).message}`;
  }
}

/** Joins a machine to the proxy's by a cable. Its own end is `eth0`, and its default route. */
function plug(machine: Namespace, host: string, proxy: Namespace, gateway: string): void {
  const device = `to${machine.pid}`;
  const ip = ({ prefix }: Namespace, ...commands: string[]): void => {
    for (const command of commands) run([...prefix, 'ip', ...command.split(' ')]);
  };
  ip(proxy, `link add name ${device} type veth peer name eth0 netns ${machine.pid}`);
  ip(proxy, `addr add ${gateway}/24 dev ${device}`, `link set ${device} up`);
  ip(machine, `addr add ${host}/24 dev eth0`, 'link set eth0 up', `route add default via ${gateway}`);
}

function bytesAt({ pid }: Namespace): ReturnType<Firewall['bytesOf']> {
  const counts = /eth0:\s*(.*)/.exec(readFileSync(`/proc/${pid}/net/dev`, 'utf8'))?.[1]?.split(/\s+/) ?? [];
  return { received: Number(counts[0]), sent: Number(counts[8]) };
}

/** Throws what failed, with everything removed again. */
export async function createFirewall(init: FirewallInit): Promise<Firewall> {
  const folder = mkdtempSync(join(tmpdir(), 'murmur-firewall-'));
  const processes = new Processes();
  const remove = async (): Promise<void> => {
    await processes.end();
    rmSync(folder, { recursive: true, force: true });
  };
  try {
    return { ...(await build(init, folder, processes)), log: () => processes.log, remove };
  } catch (error) {
    await remove();
    throw error;
  }
}

async function build(
  { sites: count, reverseProxy, inspectsTls }: FirewallInit,
  folder: string,
  processes: Processes,
): Promise<Omit<Firewall, 'log' | 'remove'>> {
  const [inside, outside] = [join(folder, 'hosts-inside'), join(folder, 'hosts-outside')];
  writeFileSync(inside, '127.0.0.1 localhost\n');
  writeFileSync(outside, `127.0.0.1 localhost\n${hubHost} ${hubName}\n`);
  const authority = createAuthority(folder, 'authority');
  const certificate = issue(folder, 'hub', `DNS:${hubName}`, authority);
  const trusted = inspectsTls ? createAuthority(folder, 'company') : authority;

  const proxy = await processes.namespace(outside);
  const hub = await processes.namespace(outside);
  plug(hub, hubHost, proxy, proxyHost);
  const sites: Namespace[] = [];
  for (let index = 0; index < count; index++) {
    const site = await processes.namespace(inside);
    plug(site, `10.${index}.0.2`, proxy, `10.${index}.0.1`);
    sites.push(site);
  }
  await processes.serve(
    proxy,
    proxyPort,
    inspectsTls
      ? squid(folder, issue(folder, 'forged', `DNS:${hubName}`, trusted), authority)
      : tinyproxy(folder),
  );
  if (reverseProxy) await processes.serve(hub, 443, nginx(folder, certificate));

  return {
    hub: { prefix: hub.prefix, env: { ...noProxy, NODE_EXTRA_CA_CERTS: authority.cert } },
    hubOptions: reverseProxy
      ? [
          ...['--listen', `/ip4/127.0.0.1/tcp/${upstreamPort}/ws`],
          ...['--announce', `/dns/${hubName}/tcp/443/tls/ws/http-path/murmur`],
        ]
      : ['--listen', '/ip4/0.0.0.0/tcp/443/tls/ws', '--tls-cert', certificate.cert],
    sites: sites.map(({ prefix }, index) => ({
      prefix,
      env: {
        ...noProxy,
        HTTPS_PROXY: `http://${proxyUser}:${proxyPassword}@10.${index}.0.1:${proxyPort}`,
        NODE_EXTRA_CA_CERTS: trusted.cert,
      },
    })),
    bytesOf: (site) => bytesAt(sites[site] as Namespace),
  };
}
