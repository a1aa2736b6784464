/**
 * The engine's own training, where a micro-batch is computed by another process. Its slice is split at each wait, so that
 * the engine serves calls meanwhile; what follows the wait runs in a slice again, never beside a call.
 */
import type { Elsewhere, Job } from '../schedule/schedule.ts';
import type { Training } from '../steps/training.ts';

/** Thrown by a micro-batch that has no result: the step under way is not taken. */
export class StepDropped extends Error {}

export class Waits {
  #announce: ((elsewhere: Elsewhere) => void) | undefined;
  #resume: (() => void) | undefined;

  /** Ends the present slice, and settles as `promise` in a later one. */
  async for<Value>(promise: Promise<Value>, { isWork }: Pick<Elsewhere, 'isWork'>): Promise<Value> {
    await new Promise<void>((resolve) => {
      this.#resume = resolve;
      this.#announce?.({ until: Promise.allSettled([promise]), isWork });
    });
    return promise;
  }

  /** The same job, whose slices may call `for`. */
  split(job: Job): Job & { isUnderWay(): boolean } {
    let underWay: Promise<boolean | Elsewhere> | undefined;
    return {
      activity: job.activity,
      isUnderWay: () => underWay !== undefined,
      slice: () => {
        const waiting = new Promise<Elsewhere>((resolve) => {
          this.#announce = resolve;
        });
        if (underWay) this.#resume?.();
        underWay ??= job.slice().finally(() => {
          underWay = undefined;
        });
        return Promise.race([underWay, waiting]);
      },
    };
  }

  /** `discard` forgets the step under way, and makes a micro-batch that waits throw `StepDropped`. */
  around(training: Training, discard: () => void): Training {
    const dropped = (error: unknown): boolean => {
      if (!(error instanceof StepDropped)) throw error;
      discard();
      return false;
    };
    return {
      ...training,
      plan: (plan) => {
        const job = training.plan(plan);
        const split = this.split({ ...job, slice: () => job.slice().catch(dropped) });
        return {
          ...job,
          slice: split.slice,
          stop() {
            job.stop();
            if (split.isUnderWay()) discard();
          },
        };
      },
    };
  }
}
