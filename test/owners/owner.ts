import { existsSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { createNetwork } from '@murmuration/network';
import type { Peer } from '@murmuration/peer';
import { withPorts } from '@murmuration/peer';
import { join as joinRun, type PeerRequest, train } from '@murmuration/run';
import { savedIn, startPeer } from '../../packages/run/src/train/start-peer.ts';
import type { Machine } from '../world/machine.ts';
import type { World } from '../world/world.ts';
import { DataFolder } from './data-folder.ts';
import { isExplained, type Journal } from './journal.ts';
import type { Setting } from './setting.ts';
import { Witness } from './witness.ts';

export interface Group {
  readonly world: World;
  readonly journal: Journal;
  readonly setting: Setting;
  /** The founder is first. */
  readonly owners: Owner[];
  link?: string;
  /** The run that the founder has signed for last, unless it has lost that signature. */
  successor?: string | undefined;
}

/** A person with a machine, some data and a peer. */
export class Owner {
  readonly name: string;
  readonly group: Group;
  readonly machine: Machine;
  readonly directory: string;
  readonly backup: string;
  readonly data: DataFolder;
  readonly witness: Witness;
  /** Those of its `train` or `join`, besides the paths. */
  readonly options: PeerRequest;
  peer: Peer | undefined;
  isExcluded = false;
  wasExcluded = false;
  hasVanished = false;
  #stop: (() => Promise<void>) | undefined;

  constructor(name: string, group: Group) {
    this.name = name;
    this.group = group;
    this.machine = group.world.machine(name);
    this.directory = join(this.machine.home, 'peer');
    this.backup = join(this.machine.home, 'backup.tar');
    this.data = new DataFolder(this.machine.home, name, group.setting);
    this.options = { ...group.setting.peer, directory: this.directory };
    this.witness = new Witness(this);
  }

  /** Resolves once the peer listens, or has refused to. */
  async start(more: Partial<PeerRequest> = {}): Promise<void> {
    const [process, stopping, { witness }] = [this.machine.spawn(), new AbortController(), this];
    const end = (error?: unknown): void => {
      this.peer = this.#stop = undefined;
      // The witness opens the data directory.
      this.machine.held.paths.clear();
      witness.exited(error);
      process.kill(error ? 1 : 0);
      if (this === this.group.owners[0] && !existsSync(this.directory)) this.#forgetRun();
    };
    const ports = {
      createEngine: witness.createEngine,
      createNetwork: ((init, components) =>
        createNetwork({ ...init, mdns: false }, components)) as typeof createNetwork,
    };
    const request = { ...more, directory: this.directory, signal: stopping.signal, onEvent: witness.onEvent };
    witness.starting(more);
    await process
      .run(async () => {
        this.peer = await withPorts(ports, () => this.#open(request));
        if (more.memorize === false) witness.declines = true;
        const ended = this.peer.finished.finally(() => this.group.world.wait(0)).then(end, end);
        this.#stop = () => {
          process.deliver(0, () => stopping.abort());
          return ended;
        };
      })
      .catch(end);
  }

  /** An owner repeats the first command until it has led to a round. From then on it relies on the saved options, and names only moved data. */
  async #open(request: PeerRequest): Promise<Peer> {
    const { group, data } = this;
    if (this.witness.round > 0) {
      const hasMoved = savedIn(this.directory).data?.some((path) => path !== data.path);
      return startPeer({ ...request, ...(hasMoved && { data: [data.path] }) });
    }
    const exclude = this.options.exclude && [...this.options.exclude, data.diary];
    const options = { ...this.options, ...request, data: [data.path], exclude };
    if (this !== group.owners[0]) return (await joinRun(group.link as string, options)).peer;
    const set = options.set && { ...group.setting.run.set, ...options.set };
    const { link, peer } = await train({ ...group.setting.run, ...options, set });
    group.link = link;
    return peer;
  }

  /** `train` takes back a run whose data fail before the first round. Everybody then needs the link of the next one. */
  #forgetRun(): void {
    delete this.group.link;
    for (const owner of this.group.owners) {
      // The founder's peer has exited, and a command beside it goes on.
      if (owner !== this) owner.crash();
      owner.witness.declines = false;
      for (const path of [owner.directory, owner.backup]) rmSync(path, { recursive: true, force: true });
    }
  }

  async stop(): Promise<void> {
    await this.#stop?.();
  }

  crash(): void {
    this.machine.crash();
    this.peer = this.#stop = undefined;
  }

  /** Runs a command beside the peer. It may refuse with one of the product's errors, and then returns false. */
  command(work: () => unknown): Promise<boolean> {
    const { journal } = this.group;
    return this.machine.command(work).then(
      () => true,
      (error) => {
        journal.log(`${this.name} is refused: ${error.message}`);
        journal.check(
          'survival',
          isExplained(error),
          `a command of ${this.name} fails without a remedy: ${error.stack}`,
        );
        return false;
      },
    );
  }
}
