/** Machines as Linux namespaces without a link to the real one. Each lasts only as long as its processes. */
import '../../scripts/no-public-dht.ts';
import { type ChildProcess, execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { setTimeout } from 'node:timers/promises';

const startMs = 30_000;
const pollMs = 20;

export const run = ([program = '', ...words]: readonly string[]): string =>
  execFileSync(program, words, { encoding: 'utf8', stdio: 'pipe', timeout: startMs });

export interface Namespace {
  readonly pid: number;
  readonly prefix: readonly [string, ...string[]];
}

/** The processes that hold the namespaces, and the servers in them. */
export class Processes {
  log = '';
  readonly #children: ChildProcess[] = [];

  /** `hosts` replaces /etc/hosts. */
  async namespace(hosts: string): Promise<Namespace> {
    const script =
      'mount --bind "$0" /etc/hosts; ip link set lo up; echo 0 >/proc/sys/net/ipv4/ip_forward; exec cat';
    const { pid = 0 } = this.#start(['unshare', '--net', '--mount', '--uts', 'sh', '-ec', script, hosts]);
    await this.#until(() => readFileSync(`/proc/${pid}/comm`, 'utf8') === 'cat\n');
    return { pid, prefix: ['nsenter', `--target=${pid}`, '--net', '--mount', '--uts', '--wd=.'] };
  }

  startIn({ prefix }: Namespace, command: readonly string[]): void {
    this.#start([...prefix, 'setpriv', '--pdeathsig', 'KILL', ...command]);
  }

  async serve(namespace: Namespace, port: number, command: readonly string[]): Promise<void> {
    const { prefix } = namespace;
    this.startIn(namespace, command);
    await this.#until(() => run([...prefix, 'ss', '-Hltn', `sport = :${port}`]) !== '');
  }

  async end(): Promise<void> {
    const running = this.#children.filter((child) => child.exitCode === null && child.signalCode === null);
    await Promise.all(running.map((child) => child.kill('SIGKILL') && once(child, 'exit')));
  }

  #start([program = '', ...words]: readonly string[]): ChildProcess {
    const child = spawn(program, words);
    for (const output of [child.stdout, child.stderr])
      output.on('data', (data: Buffer) => {
        this.log += data.toString();
      });
    this.#children.push(child);
    return child;
  }

  async #until(isReady: () => boolean): Promise<void> {
    for (const endMs = performance.now() + startMs; !isReady(); await setTimeout(pollMs))
      if (performance.now() > endMs || this.#children.some(({ exitCode }) => exitCode !== null))
        throw new Error(`the namespaces did not start:\n${this.log}`);
  }
}
