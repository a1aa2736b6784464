/** A worker thread that runs shard jobs; `thread-pool.ts` is the other side. */
import { parentPort, workerData } from 'node:worker_threads';
import { toErrorMessage } from '@murmuration/base';
import { createJobRunner, DeltaError } from '@murmuration/delta';
import { nodePlatform } from './file-vectors.ts';
import type { JobRequest, JobResponse, WorkerInit } from './thread-pool.ts';

const { port, answers } = workerData as WorkerInit;
const run = createJobRunner(nodePlatform);

function answerTo({ id, job }: JobRequest): JobResponse {
  try {
    return { id, output: run(job) };
  } catch (error) {
    return { id, error: { ...toErrorMessage(error), isOfDelta: error instanceof DeltaError } };
  }
}

port.on('message', (request: JobRequest) => {
  port.postMessage(answerTo(request));
  Atomics.add(answers, 0, 1);
  Atomics.notify(answers, 0);
});
parentPort?.postMessage('ready');
