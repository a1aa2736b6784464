import type { Effect, ReplicaEvent, Verdict } from '@murmuration/protocol';
import type { Ports } from './ports.ts';
import type { Pending, Runner, Task } from './task.ts';

/** Called once: with the verdict on a message, or with `ignore` when any other event was handled or dropped. */
type Settle = (verdict: Verdict) => void;

interface PumpComponents extends Pick<Ports, 'replica' | 'clock'> {
  readonly runner: Runner;
  /** Returns what the next effect has to wait for, if anything. */
  perform(effect: Effect): Pending<void> | undefined;
  onPerformed(effect: Effect): void;
  /** After each event and all that followed from it. */
  onHandled(): void;
}

/**
 * Hands events to the replica, one at a time, and has its effects performed in their order, each before the next: what
 * must be durable is so before it is sent.
 */
export class ReplicaPump {
  readonly #components: PumpComponents;
  readonly #queue: { readonly event: ReplicaEvent; settle: Settle | undefined }[] = [];
  #isPumping = false;
  #isPerforming = false;
  #isStopped = false;

  constructor(components: PumpComponents) {
    this.#components = components;
  }

  /** Events in the queue. */
  get waiting(): number {
    return this.#queue.length;
  }

  /** Whether effects of the newest event are still to come. */
  get isPerforming(): boolean {
    return this.#isPerforming;
  }

  post(event: ReplicaEvent, settle?: Settle): void {
    if (this.#isStopped) {
      settle?.('ignore');
      return;
    }
    this.#queue.push({ event, settle });
    if (this.#isPumping) return;
    this.#isPumping = true;
    this.#components.runner.spawn(this.#pump());
  }

  /** Forgets what waits, and takes nothing more. */
  stop(): void {
    this.#isStopped = true;
    for (const { settle } of this.#queue.splice(0)) settle?.('ignore');
  }

  *#pump(): Task {
    const { replica, clock, perform, onPerformed, onHandled } = this.#components;
    for (let next = this.#queue.shift(); next; next = this.#queue.shift()) {
      this.#isPerforming = true;
      for (const effect of replica.handle(next.event, clock.now())) {
        if (effect.kind === 'verdict') {
          next.settle?.(effect.verdict);
          next.settle = undefined;
        }
        const pending = perform(effect);
        if (pending) yield pending;
        onPerformed(effect);
        // The lane starts its task now, and a killed runner stops here.
        yield;
      }
      this.#isPerforming = false;
      next.settle?.('ignore');
      onHandled();
    }
    this.#isPumping = false;
  }
}
