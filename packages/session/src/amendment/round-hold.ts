/**
 * R607: Voters certify no round while a founder signs, since the succession would discard it. The request is a notice that
 * nobody passes on, so the connection authenticates it.
 */
import { encodeCbor, hour, type PeerId } from '@murmuration/base';
import type { Notices } from '@murmuration/network';
import { equals } from 'uint8arrays/equals';
import { holdLeaseMs, holdPerHourMaxMs } from './defaults.ts';
import type { NamedRun } from './ports.ts';

export class RoundHold {
  readonly #now: () => number;
  readonly #untilMs = new Map<PeerId, number>();
  #run: { readonly founders: readonly PeerId[]; readonly request: Uint8Array } | undefined;
  #allowanceMs = holdPerHourMaxMs;
  #lookedMs = 0;
  #refillMs = 0;
  /** Whether this peer requests a hold of the others. */
  requests = false;

  constructor(now: () => number) {
    this.#now = now;
  }

  open({ run, runId }: NamedRun): void {
    this.#run = { founders: run.founders, request: encodeCbor({ amending: runId }) };
    this.#untilMs.clear();
    this.requests = false;
  }

  readonly notices: Notices = {
    list: () => (this.#run && this.requests ? [this.#run.request] : []),
    take: (from, notices) => {
      const run = this.#run;
      if (!run?.founders.includes(from)) return true;
      const nowMs = this.#spend();
      if (notices.some((notice) => equals(notice, run.request))) this.#untilMs.set(from, nowMs + holdLeaseMs);
      else this.#untilMs.delete(from);
      return true;
    },
  };

  get isHeld(): boolean {
    const nowMs = this.#spend();
    return this.requests || (this.#allowanceMs > 0 && nowMs < Math.max(...this.#untilMs.values()));
  }

  /** Charges the time held since the last call, and returns the time. */
  #spend(): number {
    const nowMs = this.#now();
    this.#allowanceMs -= Math.max(0, Math.min(nowMs, Math.max(...this.#untilMs.values())) - this.#lookedMs);
    this.#lookedMs = nowMs;
    if (nowMs >= this.#refillMs) {
      this.#allowanceMs = holdPerHourMaxMs;
      this.#refillMs = nowMs + hour;
    }
    return nowMs;
  }
}
