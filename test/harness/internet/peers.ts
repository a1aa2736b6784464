/**
 * Peers of one run, each a `murmur` process on a host of the small internet, and what their events tell: who is
 * connected with whom, and which rounds they certified. All are founders, so all vote. They know each other by nothing
 * but the link, in which the first peer's public address stands.
 */
import { appendFileSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Cid, PeerId } from '@murmuration/base';
import { type PeerEvent, textModel } from '@murmuration/peer';
import { formatRunLink } from '@murmuration/run';
import { foundRun } from '../../../packages/cli/src/demo/found-run.ts';
import { PeerProcess } from '../../../packages/cli/src/demo/peer-process.ts';
import { murmur } from '../../../packages/cli/test/murmur-process.ts';
import type { Internet } from './internet.ts';

export interface PeersInit {
  /** Made here, and removed by `remove`: the peers' folders, and what each told, as `<host>.jsonl`. */
  readonly directory: string;
  readonly internet: Internet;
  readonly founders: readonly PeerInit[];
  readonly rounds: RoundsInit;
}

export interface PeerInit {
  /** Name of its host. */
  readonly host: string;
  /** What its owner adds to the command line, such as `--listen` and an address. */
  readonly options?: readonly string[];
}

export interface RoundsInit {
  readonly steps: number;
  readonly graceMs: number;
  readonly viewTimeoutMs: number;
  readonly snapshotEvery: number;
}

interface Member {
  readonly host: string;
  /** Known from its start on. */
  id: PeerId | undefined;
  readonly process: PeerProcess;
  readonly options: readonly string[];
  readonly connected: Set<PeerId>;
  /** State root of each certified round. */
  readonly roots: Map<number, string>;
}

/** Some ten thousand parameters: the question is who hears whom, and all engines share a few cores. */
const model = { vocabulary: 260, context: 32, width: 32, layers: 1, heads: 2 } as const;

const textOf = (host: string): string =>
  Array.from({ length: 600 }, (_, line) => `${host} says that line ${line} follows ${line - 1}`).join('\n');

const isWith = ({ connected }: Member, { id }: Member): boolean => id !== undefined && connected.has(id);

export class Peers {
  readonly runId: Cid;
  readonly #init: PeersInit;
  readonly #members = new Map<string, Member>();
  readonly #failure = Promise.withResolvers<never>();
  #isRemoved = false;
  #waiting: { isDone(): boolean; resolve(): void }[] = [];

  /** Makes the folders and the run. */
  static async create(init: PeersInit): Promise<Peers> {
    mkdirSync(init.directory, { recursive: true });
    const { runId } = await foundRun(
      init.founders.map(({ host }) => join(init.directory, host)),
      {
        name: 'internet',
        rounds: 1_000_000,
        overlapSteps: init.rounds.steps,
        batch: 2,
        model: textModel(model),
        ...init.rounds,
      },
    );
    const peers = new Peers(init, runId);
    for (const founder of init.founders) peers.#add(founder);
    return peers;
  }

  private constructor(init: PeersInit, runId: Cid) {
    this.#init = init;
    this.runId = runId;
    this.#failure.promise.catch(() => undefined);
  }

  /** Names of the hosts whose peers run. */
  get running(): string[] {
    return [...this.#members.values()].filter(({ process }) => process.running).map(({ host }) => host);
  }

  /** The newest round that any of these peers certified. */
  newest(hosts: readonly string[] = [...this.#members.keys()]): number {
    return Math.max(0, ...hosts.map((host) => this.roundOf(host)));
  }

  roundOf(host: string): number {
    return Math.max(0, ...this.#member(host).roots.keys());
  }

  /** Those of these peers that are connected, directly or through each other; the largest group first. */
  groups(hosts: readonly string[] = this.running): string[][] {
    const left = new Set(hosts);
    const groups: string[][] = [];
    for (const host of left) {
      const group = [host];
      left.delete(host);
      for (const near of group)
        for (const other of left)
          if (this.areConnected(near, other)) {
            left.delete(other);
            group.push(other);
          }
      groups.push(group);
    }
    return groups.sort((a, b) => b.length - a.length);
  }

  /** Both say so: a line that is cut is noticed by one of them first. */
  areConnected(a: string, b: string): boolean {
    const [one, other] = [this.#member(a), this.#member(b)];
    return isWith(one, other) && isWith(other, one);
  }

  /** Rounds that all peers certified with one state root; none as soon as any two differ in any round. */
  equalRounds(hosts: readonly string[] = [...this.#members.keys()]): number {
    const [first, ...others] = hosts.map((host) => this.#member(host).roots);
    const all = new Map<number, string>();
    for (const { roots } of this.#members.values())
      for (const [round, root] of roots) {
        if ((all.get(round) ?? root) !== root) return 0;
        all.set(round, root);
      }
    return [...(first?.keys() ?? [])].filter((round) => others.every((roots) => roots.has(round))).length;
  }

  /** The first peer starts; the others join by a link with these addresses of it, which is returned. */
  async start(addresses: readonly string[]): Promise<string> {
    const [first, ...others] = [...this.#members.values()];
    if (!first) throw new Error('a run needs a founder');
    await first.process.start(['start', ...first.options]);
    const link = formatRunLink({
      runId: this.runId,
      peers: addresses.map((address) => `${address}/p2p/${first.id}`),
    });
    await Promise.all(others.map(({ process, options }) => process.start(['join', link, ...options])));
    return link;
  }

  /** SIGKILL: the peer is gone, and nobody is told. */
  async kill(host: string): Promise<void> {
    await this.#member(host).process.kill();
  }

  /** Whether it comes about within the time; rejects when a peer crashes. */
  async until(isDone: () => boolean, withinMs: number): Promise<boolean> {
    if (isDone()) return true;
    const late = Promise.withResolvers<boolean>();
    const timer = setTimeout(() => late.resolve(false), withinMs);
    const done = new Promise<boolean>((resolve) =>
      this.#waiting.push({ isDone, resolve: () => resolve(true) }),
    );
    try {
      return await Promise.race([done, late.promise, this.#failure.promise]);
    } finally {
      clearTimeout(timer);
    }
  }

  async stop(): Promise<void> {
    await Promise.all([...this.#members.values()].map(({ process }) => process.stop()));
  }

  remove(): void {
    this.#isRemoved = true;
    rmSync(this.#init.directory, { recursive: true, force: true, maxRetries: 5 });
  }

  #add({ host, options = [] }: PeerInit): Member {
    const directory = join(this.#init.directory, host);
    writeFileSync(`${directory}.txt`, textOf(host));
    const process = new PeerProcess({
      murmur,
      language: host,
      directory,
      command: [],
      launcher: this.#init.internet.launcher(host),
      onEvent: (event) => this.#note(host, event),
      onCrash: (error) => this.#failure.reject(error),
    });
    const member: Member = {
      host,
      id: undefined,
      process,
      options: [
        ...['--store', directory, '--data', `${directory}.txt`],
        ...['--threads', '1', '--device', 'cpu', '--niceness', '19', ...options],
      ],
      connected: new Set(),
      roots: new Map(),
    };
    this.#members.set(host, member);
    return member;
  }

  #note(host: string, event: PeerEvent): void {
    // What a process said last may come after its end.
    if (this.#isRemoved) return;
    const member = this.#member(host);
    const { connected, roots } = member;
    appendFileSync(
      join(this.#init.directory, `${host}.jsonl`),
      `${JSON.stringify({ seconds: performance.now() / 1_000, ...event })}\n`,
    );
    if (event.kind === 'listening') member.id = event.peer;
    if (event.kind === 'connected') connected.add(event.peer);
    if (event.kind === 'disconnected') connected.delete(event.peer);
    if (event.kind === 'certified') roots.set(event.round, event.stateRoot);
    const done = this.#waiting.filter(({ isDone }) => isDone());
    this.#waiting = this.#waiting.filter((waiting) => !done.includes(waiting));
    for (const { resolve } of done) resolve();
  }

  #member(host: string): Member {
    const member = this.#members.get(host);
    if (!member) throw new Error(`no peer was made on ${host}`);
    return member;
  }
}
