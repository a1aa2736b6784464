import { type ChildProcess, fork } from 'node:child_process';
import { once } from 'node:events';
import { minute } from '@murmuration/base';
import type { Outcome, Sequence } from '../../test/owners/sequence.ts';

/** In real time: code that loops without a timer stops virtual time. */
const hangMs = 5 * minute;
/** A crashed peer never leaves the global tables of its libraries, so a process grows. */
const sequencesPerProcess = 175;
/** Every core has a worker, and with the default sizes a fifth of its time goes into full collections. */
const collectorFlags = [
  '--single-threaded-gc',
  '--min-semi-space-size=64',
  '--max-semi-space-size=64',
  '--initial-old-space-size=768',
];

export type RunSequence = (sequence: Sequence) => Promise<Outcome>;

interface WorkerInit {
  readonly mutant?: string | undefined;
  /** libp2p throws for every incomplete frame, so only a replay pays for stack traces. */
  readonly hasStacks?: boolean;
}

/** Lends a process that runs one sequence at a time. A sequence that kills it has failed, and the next gets another. */
export async function withWorker<Result>(
  { mutant = '', hasStacks }: WorkerInit,
  use: (run: RunSequence) => Promise<Result>,
): Promise<Result> {
  const execArgv = [
    '--conditions=murmuration-source',
    `--stack-trace-limit=${hasStacks ? 20 : 0}`,
    ...collectorFlags,
  ];
  let child: ChildProcess | undefined;
  let count = 0;
  const run: RunSequence = async (sequence) => {
    if (++count % sequencesPerProcess === 0) {
      child?.disconnect();
      child = undefined;
    }
    child ??= fork(new URL('../../test/owners/worker.ts', import.meta.url), [mutant], { execArgv });
    const exited = new AbortController();
    const onExit = (): void => exited.abort();
    const deadline = setTimeout(() => child?.kill('SIGKILL'), hangMs);
    child.once('exit', onExit).send(sequence);
    try {
      return (await once(child, 'message', { signal: exited.signal }))[0];
    } catch {
      child = undefined;
      return {
        violation: { invariant: 'survival', problem: 'the worker has hung or died' },
        exercised: [],
        trace: [],
      };
    } finally {
      clearTimeout(deadline);
      child?.off('exit', onExit);
    }
  };
  return use(run).finally(() => child?.disconnect());
}
