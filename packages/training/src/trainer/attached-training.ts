/**
 * Inner steps that an attached job makes at its own pace. It trains on while the peer encodes and applies: the peer adds
 * the job's changes to θ_local, and gives it θ_local when a block has moved that. An order only waits for the next change.
 */

import { EngineError, sampleKindOf, tokenizerFileOf, tokensPerStep } from '@murmuration/base';
import type { Head } from '@murmuration/delta';
import { adaptersOf } from '@murmuration/graph';
import { type Change, JobFolder, TrainerError } from '@murmuration/trainer';
import { jobChangeMaxMs, jobPollMs } from '../defaults.ts';
import type { RunModel } from '../graph/run-model.ts';
import type { TrainProgress } from '../local-trainer.ts';
import type { Schedule } from '../schedule/schedule.ts';
import type { Training } from '../steps/training.ts';
import type { TrainingContext } from '../steps/training-context.ts';

/** Throws `EngineError` `trainer-failed`. */
export function openJobFolder(folder: string, peer: string, { model, layout }: RunModel): JobFolder {
  const scales = new Map(adaptersOf(model).map(({ b, scale }) => [b, { scale }]));
  const tensors = layout.slots.map(({ name, shape, offset }) => ({
    name,
    shape,
    offset,
    ...scales.get(name),
  }));
  try {
    return new JobFolder({ folder, peer, run: { tensors }, now: () => performance.now() });
  } catch (error) {
    if (!(error instanceof TrainerError)) throw error;
    throw new EngineError(error.message, { code: 'trainer-failed', reason: error.code }, { cause: error });
  }
}

interface AttachedTrainingInit extends Pick<TrainingContext, 'run' | 'counters' | 'reset' | 'tell'> {
  readonly folder: JobFolder;
  readonly head: Head;
  readonly schedule: Schedule;
}

export class AttachedTraining implements Training {
  readonly #init: AttachedTrainingInit;
  readonly #timer: NodeJS.Timeout;
  #isLooking = false;
  #isClosed = false;
  /** Ends the order that waits for a change. */
  #answer: (() => void) | undefined;
  /** Whether the round loop has not heard of the newest change. */
  #hasNews = false;
  #newest = { loss: 0, tokensPerSecond: 0, takenMs: performance.now() };
  /** The job that the owner was last told of; unknown at first. */
  #toldOf: string | undefined = '';
  #jobs = 0;
  #problem = '';

  constructor(init: AttachedTrainingInit) {
    this.#init = init;
    this.#timer = setInterval(() => {
      if (this.#isLooking) return;
      this.#isLooking = true;
      init.schedule.serve(() => this.#look());
    }, jobPollMs).unref();
  }

  giveUp(): void {
    this.#init.reset(true);
    Object.assign(this.#init.counters, { stepsSinceEncode: 0, lossSum: 0, moreTokens: 0 });
  }

  plan(): ReturnType<Training['plan']> {
    const { promise: until, resolve: answer } = Promise.withResolvers<void>();
    let isStopped = false;
    return {
      activity: 'training',
      slice: async () => {
        this.#answer = isStopped || this.#hasNews ? undefined : answer;
        return this.#answer ? { until, isWork: true } : true;
      },
      stop() {
        isStopped = true;
        answer();
      },
      result: (): TrainProgress => {
        const { step, stepsSinceEncode } = this.#init.counters;
        const { loss, tokensPerSecond } = this.#newest;
        this.#hasNews = false;
        return { step, stepsSinceEncode, loss, tokensPerSecond, time: this.#init.schedule.timeUse() };
      },
    };
  }

  close(): void {
    clearInterval(this.#timer);
    this.#isClosed = true;
    this.#trying(() => this.#init.folder.close());
  }

  #look(): void {
    this.#isLooking = false;
    if (this.#isClosed) return;
    const { folder, head, run } = this.#init;
    const local = head.local as Float32Array;
    this.#trying(() => {
      folder.look();
      const change = folder.take(local);
      if (change && change.steps > 0) this.#count(change);
      // A change that waited for the previous delta's block would be stale. But the next block waits for a delta on its
      // head, also if a late one is pending.
      const hasContributed = head.sent.some(({ delta }) => delta.baseHeight >= head.position.height);
      const isDue = !hasContributed || performance.now() - this.#newest.takenMs > jobChangeMaxMs;
      folder.offer(local, this.#answer && !this.#hasNews && isDue ? run.round.steps : 0);
    });
    this.#tellOfJob();
  }

  /** A shared file system may be full or away for a while. */
  #trying(work: () => void): void {
    try {
      work();
      this.#problem = '';
    } catch (error) {
      const { message } = error as Error;
      if (message !== this.#problem)
        this.#init.tell({ kind: 'job-failed', count: this.#jobs, problem: message });
      this.#problem = message;
    }
  }

  #count({ steps, samples, loss, seconds }: Change): void {
    const { run, counters } = this.#init;
    const planned = steps * tokensPerStep(run);
    const tokens = samples ? samples * sampleKindOf(run.data).unitsPerSample(run.data) : planned;
    // The ledger has the loss of text per byte, and the peer does not know the bytes of the job's tokens.
    const known = tokenizerFileOf(run.data) && run.data.kind === 'text' ? 0 : Math.max(0, loss ?? 0);
    counters.step += steps;
    counters.stepsSinceEncode += steps;
    counters.lossSum += steps * known;
    counters.moreTokens = (counters.moreTokens ?? 0) + tokens - planned;
    this.#newest = {
      loss: known,
      tokensPerSecond: seconds > 0 ? tokens / seconds : 0,
      takenMs: performance.now(),
    };
    this.#hasNews = true;
    this.#answer?.();
  }

  /** The peer rests without a job, and would then not send that job's last change. */
  #tellOfJob(): void {
    const { folder, tell } = this.#init;
    const { job } = folder;
    if (job?.id === this.#toldOf || (!job && this.#hasNews)) return;
    this.#toldOf = job?.id;
    tell(job ? { kind: 'job', count: ++this.#jobs, name: job.name } : { kind: 'job', count: this.#jobs });
  }
}
