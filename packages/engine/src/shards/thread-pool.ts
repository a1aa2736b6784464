/**
 * Runs shard jobs on worker threads and on the calling one, and returns when all are done. Calls stay synchronous, so
 * nothing else in the engine sees a vector in the middle of a pass.
 */
import { once } from 'node:events';
import { MessageChannel, type MessagePort, receiveMessageOnPort, Worker } from 'node:worker_threads';
import { EngineError, type ErrorMessage, toEngineError } from '@murmuration/base';
import {
  createJobRunner,
  DeltaError,
  type DeltaErrorCode,
  type ShardJob,
  type ShardRunner,
} from '@murmuration/delta';
import { jobsPerWorker, shardTimeoutMs } from '../defaults.ts';
import { nodePlatform } from './file-vectors.ts';

export interface WorkerInit {
  readonly port: MessagePort;
  /** Counts the answers of all workers. */
  readonly answers: Int32Array;
}

export interface JobRequest {
  readonly id: number;
  readonly job: ShardJob;
}

export interface JobResponse {
  readonly id: number;
  readonly output?: unknown;
  readonly error?: ErrorMessage & { readonly isOfDelta: boolean };
}

interface Lane {
  readonly port: MessagePort;
  /** Sent and not answered. */
  jobs: number;
}

const isShared = ({ vectors }: ShardJob): boolean =>
  Object.values(vectors).every(
    (vector) => !(vector instanceof Float32Array) || vector.buffer instanceof SharedArrayBuffer,
  );

const errorOf = (error: NonNullable<JobResponse['error']>): Error =>
  error.isOfDelta
    ? new DeltaError(error.message, { ...error.facts, code: error.facts.code as DeltaErrorCode })
    : toEngineError(error);

async function startLane(answers: Int32Array): Promise<Lane> {
  const entry = new URL(`./shard-worker.${import.meta.url.endsWith('.ts') ? 'ts' : 'js'}`, import.meta.url);
  const { port1, port2 } = new MessageChannel();
  const workerData: WorkerInit = { port: port2, answers };
  const worker = new Worker(entry, { workerData, transferList: [port2] });
  await once(worker, 'message');
  worker.unref();
  return { port: port1, jobs: 0 };
}

/**
 * Jobs on a vector in this thread's own memory run here. After a failure no more jobs begin, and the error of the first
 * failed job is thrown. Workers do not keep the process alive.
 */
export async function createThreadPool(threads: number): Promise<ShardRunner> {
  const runHere = createJobRunner(nodePlatform);
  const answers = new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT));
  const lanes = await Promise.all(Array.from({ length: threads - 1 }, () => startLane(answers)));

  return (jobs) => {
    const outputs: unknown[] = [];
    const failures = new Map<number, unknown>();

    function collect(): void {
      for (const lane of lanes)
        for (let got = receiveMessageOnPort(lane.port); got; got = receiveMessageOnPort(lane.port)) {
          const { id, output, error } = got.message as JobResponse;
          lane.jobs--;
          outputs[id] = output;
          if (error) failures.set(id, errorOf(error));
        }
    }

    function drain(): void {
      for (;;) {
        const seen = Atomics.load(answers, 0);
        collect();
        if (lanes.every((lane) => lane.jobs === 0)) return;
        if (Atomics.wait(answers, 0, seen, shardTimeoutMs) === 'timed-out')
          throw new EngineError('A worker thread of the engine stopped responding.', { code: 'internal' });
      }
    }

    let id = 0;
    try {
      for (const job of jobs) {
        collect();
        if (failures.size > 0) break;
        const lane = isShared(job) ? lanes.find((each) => each.jobs < jobsPerWorker) : undefined;
        if (lane) {
          lane.port.postMessage({ id, job } satisfies JobRequest);
          lane.jobs++;
        } else outputs[id] = runHere(job);
        id++;
      }
    } catch (error) {
      failures.set(id, error);
    }
    drain();
    if (failures.size > 0) throw failures.get(Math.min(...failures.keys()));
    return outputs;
  };
}
