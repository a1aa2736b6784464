/** `node:net` in memory. All machines share the ports of one loopback address, and nothing reaches a real socket. */
import dgram from 'node:dgram';
import { EventEmitter } from 'node:events';
import net from 'node:net';
import os from 'node:os';
import type { Process } from './process.ts';
import { latencyMs, Socket, systemError } from './socket.ts';
import type { SystemCalls } from './system-calls.ts';

/** A port, or the path of a Unix socket. */
type Place = number | string;
const placeOf = (given: Place | { port: Place }): Place =>
  typeof given === 'object' ? Number(given.port) : given;

interface Ports {
  readonly servers: Map<Place, Server>;
  next: number;
}

class Server extends EventEmitter {
  readonly owner: Process;
  readonly #ports: Ports;
  #place: Place = 0;

  constructor(owner: Process, ports: Ports) {
    super();
    this.owner = owner;
    this.#ports = ports;
    owner.resources.set(this, () => this.close());
  }

  get listening(): boolean {
    return this.#ports.servers.get(this.#place) === this;
  }

  listen(given: Place, ...rest: unknown[]): this {
    const { servers } = this.#ports;
    this.#place = placeOf(given) || this.#ports.next++;
    if (typeof rest.at(-1) === 'function') this.once('listening', rest.at(-1) as () => void);
    const isTaken = servers.has(this.#place);
    if (!isTaken) servers.set(this.#place, this);
    this.owner.after(0, () =>
      isTaken ? this.emit('error', systemError('EADDRINUSE')) : this.emit('listening'),
    );
    return this;
  }

  address(): object | null {
    return this.listening ? { address: '127.0.0.1', family: 'IPv4', port: this.#place } : null;
  }

  close(onClose?: () => void): void {
    if (this.listening) this.#ports.servers.delete(this.#place);
    if (onClose) this.once('close', onClose);
    this.owner.after(0, () => this.emit('close'));
  }
}

function connect(caller: Process, ports: Ports, place: Place): Socket {
  const { machine, pid } = caller;
  const [socket, server] = [new Socket(caller, Number(place)), ports.servers.get(place)];
  if (typeof place === 'number')
    machine.dials.push({ atMs: machine.world.timeline.nowMs, pid, to: `port ${place}` });
  if (!server || (server.owner.machine.isBehindNat && server.owner.machine !== machine))
    socket.refuse('ECONNREFUSED');
  else
    server.owner.deliver(latencyMs, () => {
      const accepted = server.listening && socket.acceptIn(server.owner, ports.next++, 'connect');
      if (accepted) server.emit('connection', accepted);
      else socket.refuse('ECONNREFUSED');
    });
  return socket;
}

export function simulateTcp(calls: SystemCalls): void {
  const ports: Ports = { servers: new Map(), next: 20_000 };
  calls.replace(net, 'createServer', (caller) => (...inputs) => {
    const server = new Server(caller, ports);
    return typeof inputs.at(-1) === 'function' ? server.on('connection', inputs.at(-1)) : server;
  });
  for (const name of ['connect', 'createConnection'])
    calls.replace(net, name, (caller) => (given) => connect(caller, ports, placeOf(given)));
  calls.replace(os, 'networkInterfaces', () => () => ({
    lo: [{ address: '127.0.0.1', netmask: '255.0.0.0', family: 'IPv4', internal: true, cidr: '127.0.0.1/8' }],
  }));
  for (const [owner, name] of [
    [dgram, 'createSocket'],
    [net.Socket.prototype, 'connect'],
    [globalThis, 'fetch'],
  ] as const)
    calls.replace(owner, name, () => {
      throw new Error(`${name} is not simulated. Pass mdns: false, and use plain TCP.`);
    });
}
