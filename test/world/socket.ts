import { Duplex } from 'node:stream';
import type { Process } from './process.ts';

export const latencyMs = 5;
export const systemError = (code: string): Error => Object.assign(new Error(code), { code });

/** One end of a reliable byte stream. What is written in the same millisecond arrives together. */
export class Socket extends Duplex {
  readonly remoteAddress = '127.0.0.1';
  readonly remotePort: number;
  readonly #owner: Process;
  #other: Socket | undefined;
  #packet: { readonly sentMs: number; readonly chunks: Buffer[] } | undefined;

  constructor(owner: Process, remotePort: number) {
    super({ allowHalfOpen: false, emitClose: false });
    this.#owner = owner;
    this.remotePort = remotePort;
    owner.resources.set(this, () => this.#hangUp());
  }

  /** Returns the other end, and emits `event` here. `undefined` if this end has given up. */
  acceptIn(process: Process, port: number, event: string): Socket | undefined {
    if (this.destroyed || this.#owner.end !== undefined) return undefined;
    const other = new Socket(process, port);
    [this.#other, other.#other] = [other, this];
    other.#send(() => this.emit(event));
    return other;
  }

  refuse(code: string): void {
    this.#owner.deliver(2 * latencyMs, () => this.destroy(systemError(code)));
  }

  #send(arrive: (other: Socket) => void): void {
    const other = this.#other;
    if (!other) return;
    const [from, to] = [this.#owner.machine, other.#owner.machine];
    other.#owner.deliver(
      latencyMs + (from === to ? 0 : from.distanceMs + to.distanceMs),
      () => other.destroyed || arrive(other),
    );
  }

  #hangUp(): void {
    this.#send((other) => other.push(null));
    this.#other = undefined;
  }

  override _read(): void {}

  override _write(chunk: Buffer, _: string, done: () => void): void {
    const sentMs = this.#owner.machine.world.timeline.nowMs;
    if (this.#packet?.sentMs !== sentMs) {
      const chunks: Buffer[] = [];
      this.#packet = { sentMs, chunks };
      this.#send((other) => other.push(Buffer.concat(chunks)));
    }
    this.#packet.chunks.push(Buffer.from(chunk));
    done();
  }

  override _final(done: () => void): void {
    this.#hangUp();
    done();
  }

  override _destroy(error: Error | null, done: (error: Error | null) => void): void {
    this.#hangUp();
    this.#owner.resources.delete(this);
    this.#owner.deliver(0, () => this.emit('close'));
    done(error);
  }

  destroySoon(): void {
    this.end(() => this.destroy());
  }

  resetAndDestroy(): void {
    this.#send((other) => other.destroy(systemError('ECONNRESET')));
    this.destroy();
  }

  /** libp2p's pings notice a silent peer long before. */
  setTimeout(): void {}
}
