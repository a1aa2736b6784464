/**
 * Homes behind the kernel's own NAT, a public machine and a DHT, in namespaces with no route out. Routers have no UPnP and no
 * hairpinning. The public addresses exist only in here: libp2p treats the documentation ranges as private.
 */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type Namespace, Processes, run } from '../namespaces.ts';

/** `plain` keeps source ports, and `random` is a symmetric NAT. */
export type RouterKind = 'plain' | 'random' | 'no-udp';

export interface Home extends Namespace {
  readonly router: Namespace;
  /** The router's first public address. */
  readonly host: string;
}

const gateway = '45.33.0.1';
const dhtHosts = Array.from({ length: 10 }, (_, at) => `45.33.2.${at + 1}`);
const oneWayMs = 20;
/** A hole punch sends probes that must expire on the way. */
const hops = 8;

export const dhtNode: string = `${dhtHosts[0]}:49737`;

/** Why homes cannot be built here, or `false`. */
export function whyNoHomes(): string | false {
  try {
    run(['unshare', '--net', 'sh', '-ec', 'nft list ruleset; ip tuntap add t mode tun; python3 -V']);
    return false;
  } catch (error) {
    return `needs root on Linux, iproute2, nftables and Python: ${(error as Error).message}`;
  }
}

export const shell = ({ prefix }: Namespace, script: string): string => run([...prefix, 'sh', '-ec', script]);

export class Homes {
  readonly #processes = new Processes();
  readonly #hosts: string;
  #internet!: Namespace;
  #count = 0;

  constructor(folder: string) {
    this.#hosts = join(folder, 'hosts');
    writeFileSync(this.#hosts, '127.0.0.1 localhost\n');
  }

  async start(): Promise<void> {
    this.#internet = await this.#machine();
    shell(
      this.#internet,
      `ip route add blackhole default
      ip tuntap add slow mode tun; ip link set slow txqueuelen 10000 up; ip route add default dev slow table 7
      nft 'table ip net { counter udp_packets {}; chain way { type filter hook prerouting priority raw;
        ip saddr 81.0.0.0/8 iifname != slow meta l4proto udp counter name udp_packets; ip ttl < ${hops} drop; }; }'`,
    );
    this.#processes.startIn(this.#internet, [
      'python3',
      join(import.meta.dirname, 'delay.py'),
      'slow',
      `${oneWayMs}`,
    ]);
    const dht = await this.publicMachine(...dhtHosts);
    await this.#processes.serve(dht, 49_737, [
      process.execPath,
      join(import.meta.dirname, 'dht.ts'),
      ...dhtHosts,
    ]);
  }

  async publicMachine(...hosts: readonly string[]): Promise<Namespace> {
    const machine = await this.#machine();
    const cable = `to${machine.pid}`;
    shell(
      this.#internet,
      `ip link add ${cable} type veth peer name wan netns ${machine.pid}
      ip address add ${gateway}/32 dev ${cable}; ip link set ${cable} up; ip rule add iif ${cable} table 7`,
    );
    for (const host of hosts) this.#addAddress(machine, host);
    return machine;
  }

  /** Returns its first laptop, 192.168.1.10. The uplink has 40 Mbit/s. */
  async home(kind: RouterKind = 'plain'): Promise<Home> {
    const host = `81.2.${++this.#count}.1`;
    const router = await this.publicMachine(host);
    shell(
      router,
      `ip link add lan type bridge; ip address add 192.168.1.1/24 dev lan; ip link set lan up
      tc qdisc add dev wan root tbf rate 40mbit burst 64kb latency 50ms
      nft 'table ip home {
        chain ports { type nat hook prerouting priority dstnat; }
        chain leave { type nat hook postrouting priority srcnat; oifname wan masquerade ${kind === 'random' ? 'fully-random' : ''}; }
        chain own { type filter hook input priority filter; iifname wan drop; ip daddr ${host} drop; }
        chain pass { type filter hook forward priority filter; ${kind === 'no-udp' ? 'oifname wan meta l4proto udp drop;' : ''}
          ct state established,related accept; ct status dnat accept; iifname wan drop; }
      }'`,
    );
    return { ...(await this.laptop(router, '192.168.1.10')), router, host };
  }

  async laptop(router: Namespace, host: string): Promise<Namespace> {
    const laptop = await this.#machine();
    shell(router, `ip link add to${laptop.pid} up master lan type veth peer name eth0 netns ${laptop.pid}`);
    shell(
      laptop,
      `ip address add ${host}/24 dev eth0; ip link set eth0 up; ip route add default via 192.168.1.1`,
    );
    return laptop;
  }

  forward({ router }: Home, port: number): void {
    shell(router, `nft add rule ip home ports iifname wan tcp dport ${port} dnat to 192.168.1.10`);
  }

  /** Gives the router a new public address. */
  readdress({ router }: Home): void {
    shell(this.#internet, `ip route flush dev to${router.pid}`);
    shell(router, 'ip address flush dev wan');
    this.#addAddress(router, `81.2.${++this.#count}.1`);
  }

  lose(percent: number): void {
    shell(this.#internet, `nft 'add rule ip net way iifname slow numgen random mod 100 < ${percent} drop'`);
  }

  /** All that have left any home, to whatever address. */
  udpPackets(): number {
    return Number(/packets (\d+)/.exec(shell(this.#internet, 'nft list counter ip net udp_packets'))?.[1]);
  }

  end(): Promise<void> {
    return this.#processes.end();
  }

  async #machine(): Promise<Namespace> {
    const machine = await this.#processes.namespace(this.#hosts);
    shell(
      machine,
      `mount --bind /dev/null /etc/resolv.conf; cd /proc/sys/net/ipv4
      echo 1 > ip_forward; echo 0 > conf/all/rp_filter; echo 0 > conf/default/rp_filter`,
    );
    return machine;
  }

  #addAddress(machine: Namespace, host: string): void {
    shell(
      machine,
      `ip link set wan up; ip address add ${host}/32 dev wan; ip route replace default via ${gateway} dev wan onlink`,
    );
    shell(this.#internet, `ip route replace ${host}/32 dev to${machine.pid}`);
  }
}
