/** A driver that hangs blocks its thread, so another process keeps the deadline of each call of a device. */
import { trainingSlownessMax, trialSlownessMax, trialTimeoutMs } from '../defaults.ts';
import { deviceFailure } from '../runtime/device-error.ts';
import type { Learner } from '../steps/learner.ts';

/** Gets the time that a call of the device may take, and `undefined` when the call has ended. */
export type OnDeviceCall = (timeoutMs: number | undefined) => void;

export interface DeviceDeadlines {
  call<Result>(work: () => Promise<Result>): Promise<Result>;
  /** The same for training, with a longer deadline that stays. Throws `EngineError` `device-failed`. */
  callInTraining<Result>(work: () => Promise<Result>): Promise<Result>;
  /** The learner with a deadline for each call. */
  watch(learner: Learner): Learner;
  /** The same with `callInTraining`. */
  afterTrial(learner: Learner): Learner;
}

type Call = DeviceDeadlines['call'];

function withCalls(learner: Learner, call: Call, onProgress?: () => void): Learner {
  const { gradient } = learner;
  return {
    ...learner,
    get collected() {
      return learner.collected;
    },
    collect: (counter, blend, onPart) =>
      call(() =>
        learner.collect(counter, blend, (share) => {
          onProgress?.();
          onPart?.(share);
        }),
      ),
    ...(gradient && { gradient: (counter) => call(() => gradient(counter)) }),
    gradientNorm: () => call(() => learner.gradientNorm()),
    update: (...step) => call(() => learner.update(...step)),
    pull: (what) => call(() => learner.pull(what)),
  };
}

/** Deadlines grow with the time that the CPU has taken for its part of the trial, and so with the model. */
export function createDeviceDeadlines(onCall: OnDeviceCall | undefined): DeviceDeadlines {
  let hostMs = 0;
  let endedMs = performance.now();
  const timeoutMs = (): number => trialTimeoutMs + trialSlownessMax * hostMs;
  async function call<Result>(work: () => Promise<Result>): Promise<Result> {
    hostMs += performance.now() - endedMs;
    onCall?.(timeoutMs());
    try {
      return await work();
    } finally {
      endedMs = performance.now();
      onCall?.(undefined);
    }
  }
  const renew = (): void => onCall?.(trainingSlownessMax * timeoutMs());
  async function callInTraining<Result>(work: () => Promise<Result>): Promise<Result> {
    renew();
    try {
      return await work();
    } catch (error) {
      throw deviceFailure(error);
    } finally {
      onCall?.(undefined);
    }
  }
  return {
    call,
    callInTraining,
    watch: (learner) => withCalls(learner, call),
    afterTrial: (learner) => withCalls(learner, callInTraining, renew),
  };
}
