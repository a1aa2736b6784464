/** A child process for one review or one peer, so that neither blocks the home screen. `job-process.ts` is its other side. */
import { type ChildProcess, spawn } from 'node:child_process';
import type { ReviewQuestions, StartForm, StartReview } from '@murmuration/run';
import { entryFile, exitCodes } from '@murmuration/system/command';
import { HomeProblem } from './problem.ts';
import type { Activity, Problem } from './requests.ts';

export type Task = { readonly store: string } & (
  | { readonly kind: 'review'; readonly form: StartForm }
  | { readonly kind: 'peer'; readonly form?: StartForm; readonly privacy?: StartReview['privacy'] }
  | { readonly kind: 'leave' }
);

/** `null` ends an activity or a problem. */
export interface JobNews {
  readonly activity?: Activity | null;
  readonly problem?: Problem | null;
  readonly notices?: readonly string[];
  readonly questions?: ReviewQuestions;
  readonly review?: StartReview;
  readonly hasSavedForm?: true;
}

export interface Job {
  readonly child: ChildProcess;
  /** Rejects with a `HomeProblem`. */
  readonly ended: Promise<void>;
}

const { success, internal, interrupted, hungUp, terminated } = exitCodes;
const deliberateEnds: readonly unknown[] = [
  success,
  interrupted,
  hungUp,
  terminated,
  'SIGINT',
  'SIGHUP',
  'SIGTERM',
];

/** Whether a process ended neither on request, nor with a reason that it reported. */
export const hasCrashed = (
  { exitCode, signalCode }: Pick<ChildProcess, 'exitCode' | 'signalCode'>,
  { code }: Pick<Problem, 'code'>,
): boolean => !deliberateEnds.includes(signalCode ?? exitCode) && (code === 'crash' || exitCode === internal);

/** The task goes over IPC: a command line would show the link's secret to other users. */
export function startJob(task: Task, onNews: (news: JobNews) => void, env: NodeJS.ProcessEnv = {}): Job {
  const child = spawn(process.execPath, [entryFile, 'page', '--home', '--worker'], {
    stdio: ['pipe', 'pipe', 'pipe', 'ipc'],
    windowsHide: true,
    env: { ...process.env, ...env },
  });
  const { promise: ended, resolve, reject } = Promise.withResolvers<void>();
  let problem: JobNews['problem'];
  for (const output of [child.stdout, child.stderr]) output?.resume();
  child
    .once('message', () => child.send(task))
    .on('message', (news: JobNews) => {
      ({ problem } = news);
      onNews(news);
    })
    .on('error', ({ message }) => reject(new HomeProblem('crash', message)))
    .on('close', (code, signal) => {
      if (code === 0) resolve();
      else
        reject(new HomeProblem(problem?.code ?? 'crash', problem?.message ?? signal ?? `exit code ${code}`));
    });
  return { child, ended };
}
