/** Stands in for HyperDHT, whose UDP sockets are native code: a directory of keys, and streams that pass every NAT. */
import { registerHooks } from 'node:module';
import { currentProcess, type Process } from './process.ts';
import { latencyMs, Socket } from './socket.ts';
import type { World } from './world.ts';

interface Key {
  readonly publicKey: Buffer;
}
interface Directory {
  readonly topics: Map<string, Map<string, Key>>;
  readonly servers: Map<string, { readonly node: Dht; accept(socket: Socket): void }>;
}

const directories = new WeakMap<World, Directory>();
const rawStream = { remoteHost: '127.0.0.1', remotePort: 1 };

/** From here on, this thread imports `Dht` as `hyperdht`. */
export function replaceHyperDht(): void {
  const url = `data:text/javascript,export { Dht as default } from ${JSON.stringify(import.meta.url)}`;
  registerHooks({
    resolve: (name, context, next) =>
      name === 'hyperdht' ? { url, shortCircuit: true } : next(name, context),
  });
}

export class Dht {
  static keyPair = (publicKey: Buffer): Key => ({ publicKey });
  readonly io = { networkInterfaces: { destroy: async () => undefined } };
  readonly #process = currentProcess() as Process;
  readonly #directory: Directory;

  constructor() {
    const { machine, resources } = this.#process;
    this.#directory = directories.get(machine.world) ?? { topics: new Map(), servers: new Map() };
    directories.set(machine.world, this.#directory);
    resources.set(this, () => this.destroy());
    machine.hasUsedDht = true;
  }

  async fullyBootstrapped(): Promise<void> {}

  toArray(): object[] {
    return [{}];
  }

  async ping(): Promise<object> {
    return { to: { host: rawStream.remoteHost } };
  }

  async *lookup(topic: Buffer): AsyncIterable<{ peers: Key[] }> {
    yield { peers: [...(this.#directory.topics.get(topic.toString('hex'))?.values() ?? [])] };
  }

  announce(topic: Buffer, key: Key): object {
    const [{ topics }, name] = [this.#directory, topic.toString('hex')];
    topics.set(name, new Map(topics.get(name)).set(key.publicKey.toString('hex'), key));
    return { finished: async () => undefined };
  }

  createServer(_: unknown, accept: (socket: Socket) => void): object {
    return {
      listen: async ({ publicKey }: Key) =>
        this.#directory.servers.set(publicKey.toString('hex'), { node: this, accept }),
      refresh: () => undefined,
    };
  }

  connect(publicKey: Buffer): Socket {
    const [{ machine, pid }, to] = [this.#process, publicKey.toString('hex')];
    const [socket, server] = [new Socket(this.#process, 1), this.#directory.servers.get(to)];
    machine.dials.push({ atMs: machine.world.timeline.nowMs, pid, to });
    if (!server || server.node.#process.machine.isAsleep) socket.refuse('PEER_NOT_FOUND');
    else
      server.node.#process.deliver(latencyMs, () => {
        const accepted = socket.acceptIn(server.node.#process, 1, 'open');
        if (!accepted) return;
        server.accept(Object.assign(accepted, { rawStream }));
        accepted.emit('open');
      });
    return Object.assign(socket, { rawStream });
  }

  async destroy(): Promise<void> {
    const { servers } = this.#directory;
    for (const [key, { node }] of servers) if (node === this) servers.delete(key);
  }
}
