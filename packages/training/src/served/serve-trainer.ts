import { ProbeSite } from '../probe/probe-site.ts';
import { ServedJobs } from './served-jobs.ts';
import { ServedProbe } from './served-probe.ts';
import { ServedSite } from './served-site.ts';
import { ServedTrainer } from './served-trainer.ts';
import type { TrainerParts, TrainingState } from './trainer-parts.ts';

/** The kinds exclude each other. Without data, a peer only follows, whatever its run. */
function trainerOfKind(parts: TrainerParts, state: TrainingState, position: number): ServedTrainer {
  const { init, jobs, summed, records, protection, data } = parts;
  const { probe } = init.run;
  if (jobs) return new ServedJobs(parts, state, position);
  if (summed) return new ServedSite(parts, state, position);
  if (!probe || !records || !data.digest) return new ServedTrainer(parts, state, position);
  const site = new ProbeSite({ ...init, probe, head: state.head, records, protection, digest: data.digest });
  return new ServedProbe(site, parts, state, position);
}

/** `position`: where the samples go on. */
export function serveTrainer(parts: TrainerParts, state: TrainingState, position: number): ServedTrainer {
  const trainer = trainerOfKind(parts, state, position);
  trainer.start();
  return trainer;
}
