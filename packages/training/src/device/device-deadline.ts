/** A driver that hangs blocks its thread, so another process keeps the deadline of each call in a device's trial. */
import { trialSlownessMax, trialTimeoutMs } from '../defaults.ts';
import type { Learner } from '../steps/learner.ts';

/** Gets the time that a call of the device may take, and `undefined` when the call has ended. */
export type OnDeviceCall = (timeoutMs: number | undefined) => void;

export interface DeviceDeadlines {
  call<Result>(work: () => Promise<Result>): Promise<Result>;
  /** The learner with a deadline for each call. */
  watch(learner: Learner): Learner;
}

/** Deadlines grow with the time that the CPU has taken for its part of the trial, and so with the model. */
export function createDeviceDeadlines(onCall: OnDeviceCall | undefined): DeviceDeadlines {
  let hostMs = 0;
  let endedMs = performance.now();
  async function call<Result>(work: () => Promise<Result>): Promise<Result> {
    hostMs += performance.now() - endedMs;
    onCall?.(trialTimeoutMs + trialSlownessMax * hostMs);
    try {
      return await work();
    } finally {
      endedMs = performance.now();
      onCall?.(undefined);
    }
  }
  return {
    call,
    watch: (learner) => ({
      inputs: learner.inputs,
      isRemote: learner.isRemote,
      get collected() {
        return learner.collected;
      },
      push: (what) => learner.push(what),
      discard: () => learner.discard(),
      collect: (...given) => call(() => learner.collect(...given)),
      gradientNorm: () => call(() => learner.gradientNorm()),
      update: (...step) => call(() => learner.update(...step)),
      pull: (what) => call(() => learner.pull(what)),
    }),
  };
}
