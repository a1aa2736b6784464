/**
 * One process, many calls. Short calls run to their end, in the order in which they came. Long work (training, an
 * evaluation, a continuation) is a job that is done in slices of about one inner step; between two slices all calls
 * that have come in are served, then the next job has its turn. A job that waits for another process holds up nobody.
 * The schedule counts what the time goes into.
 */
import type { TimeUse } from '../local-trainer.ts';
import { TimeCount } from './time-use.ts';

/** What a job waits for before its next slice. */
export interface Elsewhere {
  /** Never rejects: the next slice finds out what has come of it. */
  readonly until: Promise<unknown>;
  /** Whether another process works for the job meanwhile. */
  readonly isWork: boolean;
}

/** A long piece of work. */
export interface Job {
  readonly activity: 'training' | 'evaluation';
  /**
   * Does about one step's worth; true when the job has come to its end, or what it goes on after. A throw ends it, too.
   */
  slice(): Promise<boolean | Elsewhere>;
}

export interface Schedule {
  /**
   * Runs `serve` after everything that was given before, never during a slice; right before it, with nothing in
   * between, what `prepare` promises.
   */
  serve(serve: () => void, prepare?: () => Promise<void> | undefined): void;
  /** Resolves when the job has ended, rejects with what a slice threw. */
  start(job: Job): Promise<void>;
  /** Since the first slice of training. */
  timeUse(): TimeUse;
}

interface StartedJob {
  readonly job: Job;
  resolve(): void;
  reject(error: unknown): void;
}

/** `now`: milliseconds that never go back. */
export function createSchedule(now: () => number = () => performance.now()): Schedule {
  const time = new TimeCount(now);
  const calls: { serve(): void; prepare?: (() => Promise<void> | undefined) | undefined }[] = [];
  const jobs: StartedJob[] = [];
  let driving = false;

  const nextTurn = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));

  const serveAll = async (): Promise<void> => {
    for (let call = calls.shift(); call; call = calls.shift()) {
      time.begin('calls');
      const prepared = call.prepare?.();
      if (prepared) await prepared;
      call.serve();
    }
    time.end();
  };

  async function setAside(started: StartedJob, { until, isWork }: Elsewhere): Promise<void> {
    if (isWork) time.beginElsewhere(started.job.activity);
    await until;
    if (isWork) time.endElsewhere();
    jobs.push(started);
    await drive();
  }

  async function drive(): Promise<void> {
    if (driving) return;
    driving = true;
    while (calls.length > 0 || jobs.length > 0) {
      await serveAll();
      const next = jobs.shift();
      if (next) {
        time.begin(next.job.activity);
        try {
          const outcome = await next.job.slice();
          time.end();
          if (outcome === true) next.resolve();
          else if (outcome === false) jobs.push(next);
          else void setAside(next, outcome);
        } catch (error) {
          time.end();
          next.reject(error);
        }
        await nextTurn();
      }
    }
    driving = false;
  }

  return {
    serve(serve, prepare) {
      calls.push({ serve, prepare });
      void drive();
    },
    start(job) {
      return new Promise((resolve, reject) => {
        jobs.push({ job, resolve, reject });
        void drive();
      });
    },
    timeUse: () => time.read(),
  };
}
