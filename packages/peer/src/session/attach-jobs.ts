import type { LimitsWatch } from '../limits/limits-watch.ts';
import type { ProcessAttachment } from '../running/attachment.ts';

/** A peer rests while no job is attached, so that nobody waits for its deltas. */
export const attachJobs = (rest: Pick<LimitsWatch, 'note'>): ProcessAttachment => ({
  handle(event) {
    if (event.kind === 'job') rest.note({ reason: 'no-job' }, event.name === undefined);
  },
});
