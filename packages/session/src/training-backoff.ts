/**
 * Pauses a guest whose deltas keep expiring: the run has no room for it, or it is too slow. Each pause is as long as the
 * failures have lasted, and each try ends with the next expiry. Expired work stays in the local parameters, and is sent
 * with the next try.
 */
import type { RunConfig } from '@murmuration/base';
import { type Block, type Effect, isBlockFull, type ReplicaView } from '@murmuration/protocol';
import type { Cancellation } from './cancellation.ts';
import type { Clock } from './clock.ts';
import { backoffExpiries, backoffMaxMs, backoffMinMs, backoffRoomBlocks } from './defaults.ts';

interface TrainingBackoffComponents {
  readonly clock: Clock;
  readonly stopped: Cancellation;
  view(): Pick<ReplicaView, 'role' | 'members' | 'final'>;
  /** A pause of at most this length begins; `undefined`: it has ended. */
  onChange(pauseMs: number | undefined): void;
}

export class TrainingBackoff {
  readonly #run: RunConfig;
  readonly #components: TrainingBackoffComponents;
  /** Expiries since a block last had an own delta. One counts per final height, so a stalled run adds none. */
  #failures: { readonly count: number; readonly sinceMs: number; readonly height: number } | undefined;
  #blocksSinceFull = Number.POSITIVE_INFINITY;
  #clearTimer: (() => void) | undefined;

  constructor(run: RunConfig, components: TrainingBackoffComponents) {
    this.#run = run;
    this.#components = components;
    components.stopped.onCancel(() => this.#clearTimer?.());
  }

  get isPaused(): boolean {
    return this.#clearTimer !== undefined;
  }

  note(effect: Effect): void {
    if (effect.kind === 'expire') this.#noteExpiry();
    else if (effect.kind === 'settle' && this.#failures) this.#noteBlock(effect.block);
    else if ((effect.kind === 'apply' || effect.kind === 'install') && effect.own.length > 0) this.#reset();
  }

  #noteExpiry(): void {
    const { clock, stopped, view, onChange } = this.#components;
    const { role, final } = view();
    const { count = 0, sinceMs = clock.now(), height } = this.#failures ?? {};
    // A masked sum needs every site.
    if (role !== 'guest' || this.#run.sites || height === final.height || stopped.isCancelled) return;
    this.#failures = { count: count + 1, sinceMs, height: final.height };
    const pauseMs = Math.min(backoffMaxMs, clock.now() - sinceMs);
    if (this.isPaused || this.#failures.count < backoffExpiries || pauseMs < backoffMinMs) return;
    this.#clearTimer = clock.at(clock.now() + pauseMs, () => this.#resume());
    onChange(pauseMs);
  }

  #noteBlock({ contributions }: Block): void {
    const { role, members } = this.#components.view();
    this.#blocksSinceFull = isBlockFull(this.#run, contributions, members) ? 0 : this.#blocksSinceFull + 1;
    if (role !== 'guest') this.#reset();
    else if (this.#blocksSinceFull === backoffRoomBlocks) this.#resume();
  }

  #reset(): void {
    this.#failures = undefined;
    this.#resume();
  }

  #resume(): void {
    if (!this.#clearTimer) return;
    this.#clearTimer();
    this.#clearTimer = undefined;
    this.#components.onChange(undefined);
  }
}
