/**
 * Generative replay draws for a share of the training time. Here time is counted from the work instead, so that a trial
 * draws the same samples under any load.
 */
import { createSchedule, type Schedule } from '@murmuration/training';

/** Roughly SmolLM2-135M on one core of 2 GHz. A drawing pass extends 16 texts by a token, at a third of training's cost. */
const costMs = { trainedToken: 15, drawingPass: 80 } as const;

export function workClock(batchTokens: number): { readonly schedule: Schedule; now(): number } {
  const schedule = createSchedule();
  let [ms, readings] = [0, 0];
  return {
    schedule: {
      ...schedule,
      start: (job) =>
        schedule.start({
          activity: job.activity,
          slice: () =>
            job.slice().finally(() => {
              if (job.activity === 'training') ms += batchTokens * costMs.trainedToken;
            }),
        }),
      timeUse: () => ({ ...schedule.timeUse(), trainingSeconds: ms / 1_000 }),
    },
    // It is read before and after each pass.
    now() {
      if (++readings % 2 === 0) ms += costMs.drawingPass;
      return ms;
    },
  };
}
