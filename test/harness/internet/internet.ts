/**
 * A small internet on this machine: hosts with public addresses, homes behind routers that translate addresses, lines
 * with rates, delays and losses, and what happens to them while it runs. Each host is a network namespace of Linux
 * whose only way out is a device that `routers.py` holds, so addresses of the real internet exist here and lead nowhere
 * else. When its input ends, `routers.py` removes the namespaces, so nothing stays even if this process is killed;
 * `remove` also does it itself. Names begin with `mi<pid>`, so that only what this process made is removed.
 *
 * @example
 * const internet = await Internet.create({
 *   routers: [{ name: 'flat', ipv4: '81.2.3.4', line: { upBitsPerSecond: 10e6 } }],
 *   hosts: [{ name: 'university', ipv4: '45.33.1.1' }, { name: 'laptop', behind: 'flat' }],
 * });
 * spawn('ip', internet.launcher('laptop').slice(1).concat('murmur', 'start'));
 * await internet.readdress('flat', '81.2.9.9');
 * await internet.remove();
 */
import { type ChildProcess, execFileSync, spawn } from 'node:child_process';
import { isIPv4, isIPv6 } from 'node:net';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { second } from '@murmuration/base';

/** What lies between a host, or a home, and everybody else. */
export interface Line {
  /** Absent: as fast as this machine. */
  readonly upBitsPerSecond?: number;
  readonly downBitsPerSecond?: number;
  /** One way, to the middle of the internet: a packet suffers the delays of both ends. */
  readonly delayMs?: number;
  /** Share of the packets that is lost, in each direction. */
  readonly loss?: number;
}

/** The router of a home, or the machine in front of a container. */
export interface RouterInit {
  readonly name: string;
  /** The home's public address. */
  readonly ipv4: string;
  readonly line?: Line;
  /** Ports that the owner has opened towards a host by hand. */
  readonly forwards?: readonly { readonly port: number; readonly host: string; readonly hostPort?: number }[];
  /** Whether hosts may open ports themselves, by NAT-PMP. */
  readonly mapsPorts?: boolean;
  /** Whether they may do so by UPnP. */
  readonly upnp?: boolean;
}

/** Either with public addresses and a line of its own, or behind a router, which gives it a private IPv4 address. */
export type HostInit =
  | { readonly name: string; readonly ipv4?: string; readonly ipv6?: string; readonly line?: Line }
  | { readonly name: string; readonly behind: string; readonly ipv6?: string };

export interface InternetInit {
  readonly routers: readonly RouterInit[];
  readonly hosts: readonly HostInit[];
  /** Of the losses. */
  readonly seed?: string;
}

/** Packets since the beginning: those that came through, and why others did not. */
export interface PacketCounts {
  readonly delivered: number;
  /** Sent to a private address that is not at home here: no provider passes these on. */
  readonly toPrivate: number;
  /** Sent to a public address that nobody has. */
  readonly toNobody: number;
  /** Stopped by a home's router. */
  readonly unasked: number;
  /** By a line: chance, a full queue, or pulled out. */
  readonly lost: number;
}

const script = fileURLToPath(new URL('./routers.py', import.meta.url));
const upnpScript = fileURLToPath(new URL('./upnp.py', import.meta.url));
/** Removing a namespace takes a moment for each; beyond this it hangs. */
const endMs: number = 20 * second;
const hostsMax = 200;
/** Every home has the same addresses inside, as most have. */
const homeNetwork = '192.168.1';
const gateway = `${homeNetwork}.1`;
const firstAtHome = 20;
/** Where public hosts send everything, as some hosters have it. */
const provider = '172.31.1.1';
const device = 'eth0';

const run = (options: readonly string[], input?: string): string =>
  execFileSync('ip', options, { encoding: 'utf8', ...(input === undefined ? {} : { input }), stdio: 'pipe' });

/** Of all small internets that this process makes. */
let hostsMade = 0;

function nextNames(): Pick<Host, 'namespace' | 'device'> {
  const index = hostsMade++;
  return { namespace: `mi${process.pid}-${index}`, device: `mi${process.pid}x${index}` };
}

const fail = (message: string): never => {
  throw new Error(message);
};

interface Host {
  readonly namespace: string;
  /** The device's name until it is in the namespace. */
  readonly device: string;
  ipv4: string | undefined;
  ipv6: string | undefined;
  router: string | undefined;
  /** It is the router itself, as its home sees it. */
  readonly inside: boolean;
  readonly line: Line;
}

/** What a router's UPnP asks of its translation. */
type UpnpQuestion =
  { readonly ask: 'address' } | { readonly ask: 'open' | 'close'; readonly [argument: string]: unknown };

const lineOf = ({ upBitsPerSecond, downBitsPerSecond, delayMs, loss }: Line = {}): object => ({
  upBitsPerSecond: upBitsPerSecond ?? null,
  downBitsPerSecond: downBitsPerSecond ?? null,
  delayMs: delayMs ?? 0,
  loss: loss ?? 0,
});

/**
 * Devices by which packets could leave a namespace past the routers; none, unless something else has put them there.
 */
export function otherWaysOut(namespace: string): string[] {
  const links = JSON.parse(run(['-n', namespace, '-json', '-details', 'link'])) as readonly {
    readonly ifname: string;
    readonly flags: readonly string[];
    readonly linkinfo?: { readonly info_kind?: string };
  }[];
  return links
    .filter(({ ifname, linkinfo }) => ifname !== 'lo' && (ifname !== device || linkinfo?.info_kind !== 'tun'))
    .filter(({ flags }) => flags.includes('UP'))
    .map(({ ifname }) => ifname);
}

export class Internet {
  readonly #hosts = new Map<string, Host>();
  readonly #routers: Map<string, string>;
  readonly #process: ChildProcess;
  readonly #exited: Promise<void>;
  readonly #answers: ((line: string) => void)[] = [];
  readonly #upnp: ChildProcess[] = [];

  /** Throws what is wrong or failed, with everything removed again. */
  static async create(init: InternetInit): Promise<Internet> {
    const internet = new Internet(init);
    try {
      await internet.#plugAll();
      return internet;
    } catch (error) {
      await internet.remove();
      throw error;
    }
  }

  private constructor({ routers, hosts, seed = '1' }: InternetInit) {
    this.#routers = new Map(routers.map(({ name, ipv4 }) => [name, ipv4]));
    for (const host of hosts) this.#add(host);
    for (const { name, upnp } of routers) if (upnp) this.#addInside(name);
    this.#check(routers);
    const plan = {
      seed,
      routers: routers.map(({ name, ipv4, line, forwards = [], mapsPorts = false }) => ({
        name,
        ipv4,
        gateway,
        line: lineOf(line),
        forwards: forwards.map(({ port, host, hostPort = port }) => ({ port, host, hostPort })),
        mapsPorts,
      })),
      hosts: [...this.#hosts].map(([name, host]) => ({
        name,
        namespace: host.namespace,
        device: host.device,
        addresses: this.addresses(name),
        router: host.router ?? null,
        inside: host.inside,
        line: lineOf(host.line),
      })),
    };
    this.#process = spawn('python3', [script, JSON.stringify(plan)], { stdio: ['pipe', 'pipe', 'inherit'] });
    this.#process.stdin?.on('error', () => undefined);
    this.#exited = new Promise((resolve) => {
      this.#process.once('exit', () => resolve());
      this.#process.once('error', () => resolve());
    });
    createInterface({ input: this.#process.stdout as NodeJS.ReadableStream }).on('line', (line) =>
      this.#answers.shift()?.(line),
    );
  }

  /** What to put before a command so that it runs on a host, as the same process. */
  launcher = (name: string): string[] => ['ip', 'netns', 'exec', this.#host(name).namespace];

  /** The addresses that a host itself has, IPv4 first. */
  addresses(name: string): string[] {
    const { ipv4, ipv6 } = this.#host(name);
    return [ipv4, ipv6].filter((address) => address !== undefined);
  }

  /** Takes away the line of a host or of a whole home: whatever is sent is lost, and nobody is told. */
  async unplug(name: string): Promise<void> {
    await this.#order({ do: 'plug', name: this.#site(name), plugged: false });
  }

  async plug(name: string): Promise<void> {
    await this.#order({ do: 'plug', name: this.#site(name), plugged: true });
  }

  /** The provider gives a home another public address; its router forgets all connections. */
  async readdress(router: string, ipv4: string): Promise<void> {
    this.#router(router);
    const taken = [...this.#routers.values(), ...[...this.#hosts.values()].map((host) => host.ipv4)];
    if (!isIPv4(ipv4) || taken.includes(ipv4)) fail(`expected an IPv4 address that nobody has, got ${ipv4}`);
    this.#routers.set(router, ipv4);
    await this.#order({ do: 'readdress', router, ipv4 });
  }

  /** A host goes to another home, as a laptop to a phone's hotspot, and gets a private IPv4 address there. */
  async move(name: string, router: string): Promise<void> {
    const host = this.#host(name);
    this.#router(router);
    host.router = undefined;
    host.ipv6 = undefined;
    host.ipv4 = this.#freeAddress(router);
    host.router = router;
    run(['-n', host.namespace, 'addr', 'flush', 'dev', device, 'scope', 'global']);
    this.#configure(host);
    await this.#order({ do: 'move', host: name, router, addresses: this.addresses(name) });
  }

  async count(): Promise<PacketCounts> {
    return JSON.parse(await this.#order({ do: 'count' })) as PacketCounts;
  }

  /** Removes the namespaces and ends the routers; safe after a failure at any point, and twice. */
  async remove(): Promise<void> {
    this.#process.stdin?.end();
    const late = setTimeout(() => this.#process.kill('SIGKILL'), endMs);
    await this.#exited;
    clearTimeout(late);
    this.removeNow();
  }

  /** For the last moment of this process: no waiting. */
  removeNow(): void {
    for (const child of [this.#process, ...this.#upnp]) child.kill('SIGKILL');
    const existing = new Set(run(['netns', 'list']).split(/\s+/));
    for (const { namespace } of this.#hosts.values())
      if (existing.has(namespace)) run(['netns', 'del', namespace]);
  }

  #add(init: HostInit): void {
    const { name, ipv6 } = init;
    const router = 'behind' in init ? init.behind : undefined;
    if (this.#hosts.has(name) || this.#routers.has(name)) fail(`two hosts or routers are called ${name}`);
    if (router !== undefined) this.#router(router);
    const ipv4 = 'behind' in init ? this.#freeAddress(init.behind) : init.ipv4;
    if (!ipv4 && !ipv6) fail(`${name}: expected a public address, or a router that it is behind`);
    this.#hosts.set(name, {
      ...nextNames(),
      ipv4,
      ipv6,
      router,
      inside: false,
      line: 'line' in init ? (init.line ?? {}) : {},
    });
  }

  #addInside(router: string): void {
    const host = { ...nextNames(), ipv4: gateway, ipv6: undefined, router, inside: true, line: {} };
    this.#hosts.set(`inside ${router}`, host);
  }

  #check(routers: readonly RouterInit[]): void {
    if (this.#hosts.size > hostsMax) fail(`expected at most ${hostsMax} hosts, got ${this.#hosts.size}`);
    const publicHosts = [...this.#hosts.values()].filter(({ router }) => router === undefined);
    const ipv4 = [...this.#routers.values(), ...publicHosts.map((host) => host.ipv4)].filter(Boolean);
    const ipv6 = [...this.#hosts.values()].map((host) => host.ipv6).filter(Boolean);
    const bad =
      ipv4.find((address) => !isIPv4(address ?? '')) ?? ipv6.find((address) => !isIPv6(address ?? ''));
    if (bad) fail(`expected an IP address, got ${bad}`);
    const all = [...ipv4, ...ipv6];
    const twice = all.find((address, index) => all.indexOf(address) !== index);
    if (twice) fail(`two hosts or homes have the address ${twice}`);
    for (const { name, forwards = [] } of routers)
      for (const { host } of forwards)
        if (this.#host(host).router !== name)
          fail(`${name} forwards a port to ${host}, which is not behind it`);
  }

  #freeAddress(router: string): string {
    const taken = [...this.#hosts.values()].filter((host) => host.router === router).map(({ ipv4 }) => ipv4);
    let last = firstAtHome;
    while (taken.includes(`${homeNetwork}.${last}`)) last += 1;
    return `${homeNetwork}.${last}`;
  }

  async #plugAll(): Promise<void> {
    await this.#answer();
    for (const host of this.#hosts.values()) {
      const { namespace } = host;
      run(['netns', 'add', namespace]);
      run(['link', 'set', host.device, 'netns', namespace, 'name', device]);
      run(['-n', namespace, '-batch', '-'], `link set lo up\nlink set ${device} up multicast on\n`);
      this.#configure(host);
      const others = otherWaysOut(namespace);
      if (others.length > 0) fail(`${namespace} has ways out past its router: ${others.join(', ')}`);
    }
    await Promise.all([...this.#hosts.values()].filter(({ inside }) => inside).map(this.#speakUpnp));
  }

  /** Resolves once the router of this home answers. */
  #speakUpnp = async ({ namespace, router = '' }: Host): Promise<void> => {
    const options = ['netns', 'exec', namespace, 'python3', upnpScript, device];
    const child = spawn('ip', options, { stdio: ['pipe', 'pipe', 'inherit'] });
    this.#upnp.push(child);
    child.stdin.on('error', () => undefined);
    const ready = Promise.withResolvers<void>();
    child.once('error', ready.reject);
    child.once('exit', () => ready.reject(new Error(`the UPnP of ${router} ended`)));
    createInterface({ input: child.stdout }).on('line', (line) => {
      const question = JSON.parse(line) as UpnpQuestion | null;
      if (question === null) ready.resolve();
      else
        this.#askRouter(router, question).then(
          (answer) => child.stdin.write(`${answer}\n`),
          () => child.stdin.end(),
        );
    });
    await ready.promise;
  };

  async #askRouter(router: string, { ask, ...rest }: UpnpQuestion): Promise<string> {
    return ask === 'address'
      ? JSON.stringify(this.#router(router))
      : this.#order({ do: ask, router, ...rest });
  }

  #configure({ namespace, ipv4, ipv6, router, inside }: Host): void {
    const home = [
      `addr add ${ipv4}/24 dev ${device}`,
      ...(inside ? [] : [`route replace default via ${gateway} dev ${device}`]),
    ];
    const hosted = [
      `addr add ${ipv4}/32 dev ${device}`,
      `route replace default via ${provider} dev ${device} onlink`,
    ];
    const lines = [
      ...(ipv4 ? (router === undefined ? hosted : home) : []),
      ...(ipv6 ? [`addr add ${ipv6}/128 dev ${device} nodad`, `route replace ::/0 dev ${device}`] : []),
    ];
    run(['-n', namespace, '-batch', '-'], `${lines.join('\n')}\n`);
  }

  #host = (name: string): Host => this.#hosts.get(name) ?? fail(`there is no host ${name}`);

  #router = (name: string): string => this.#routers.get(name) ?? fail(`there is no router ${name}`);

  #site(name: string): string {
    if (!this.#routers.has(name)) this.#host(name);
    return name;
  }

  async #order(command: object): Promise<string> {
    this.#process.stdin?.write(`${JSON.stringify(command)}\n`);
    return this.#answer();
  }

  async #answer(): Promise<string> {
    return Promise.race([
      new Promise<string>((resolve) => this.#answers.push(resolve)),
      this.#exited.then(() => fail('the routers of the small internet ended')),
    ]);
  }
}
