/**
 * The self-test of the PyTorch trainer. It starts the trainer as a peer would, so other nodes need nothing but their
 * usual command. Then it compares one gradient with onnxruntime's, and trains for some seconds.
 */
import { join } from 'node:path';
import { second } from '@murmuration/base';
import { removeTree } from '@murmuration/system';
import {
  makeScratchFolder,
  readArray,
  startTrainer,
  type Trainer,
  type TrainerChoice,
  TrainerError,
  trainerCommand,
} from '@murmuration/trainer';
import type { TrainerDiagnosis } from './diagnosis.ts';
import { type SelfTestRun, writeSelfTestRun } from './self-test-run.ts';

/** `torchrun` starts no process before all nodes have joined, and a waiting node retries up to 90 s apart. */
const launchSeconds = 120;
/** Reports of waiting come after this time, and whenever it has doubled. */
const patientMs = (launchSeconds / 8) * second;
const trainingSeconds = 10;

/** Relative errors. Those of float32 leave room for TF32, which some containers turn on. */
const tolerances = {
  float32: { loss: 1e-3, gradient: 5e-3 },
  bf16: { loss: 1e-2, gradient: 5e-2 },
};

/** The trainer's output stays in a temporary folder if the test fails. */
export async function testTrainer(choice: TrainerChoice, signal?: AbortSignal): Promise<TrainerDiagnosis> {
  const folder = makeScratchFolder();
  const directory = makeScratchFolder();
  const neverLaunched = new AbortController();
  let found: TrainerDiagnosis = {};
  let trainer: Trainer | undefined;
  const close = (): unknown => trainer?.close();
  signal?.addEventListener('abort', close);
  try {
    const run = await writeSelfTestRun(folder);
    trainer = await startTrainer({
      ...trainerCommand(choice),
      directory,
      run: run.message,
      limits: { patientMs },
      signal: AbortSignal.any([neverLaunched.signal, ...(signal ? [signal] : [])]),
      onWaiting: ({ seconds, isConnected }) => {
        if (!isConnected && seconds >= launchSeconds) neverLaunched.abort();
      },
    });
    found = { ranks: ranksOf(trainer) };
    found = { ...found, loss: await compareLoss(trainer, run) };
    found = { ...found, training: await train(trainer, run) };
  } catch (error) {
    signal?.throwIfAborted();
    if (!(error instanceof TrainerError)) throw error;
    const cause = neverLaunched.signal.aborted
      ? { launchSeconds }
      : { reason: `${error.facts.reason ?? error.message}` };
    const output = error.facts.code === 'not-started' ? {} : { output: join(directory, 'output.log') };
    found = { ...found, failure: { verdict: 'bad', ...cause, ...output } };
  } finally {
    signal?.removeEventListener('abort', close);
    await close();
    removeTree(folder);
    if (!found.failure?.output) removeTree(directory);
  }
  return found;
}

function ranksOf({ name, selfTest }: Trainer): NonNullable<TrainerDiagnosis['ranks']> {
  if (!selfTest)
    throw new TrainerError(
      `${name} has no self-test. Use the trainer that ships with this version of murmur.`,
      {
        code: 'refused',
      },
    );
  const usesAllGpus = selfTest.nodes.every(({ device, gpus, ranks }) => device !== 'CPU' && gpus <= ranks);
  return { verdict: usesAllGpus ? 'good' : 'poor', name, ...selfTest };
}

async function compareLoss(
  trainer: Trainer,
  run: SelfTestRun,
): Promise<NonNullable<TrainerDiagnosis['loss']>> {
  const found = await trainer.gradient({ changed: true, samples: run.samples });
  const gradient = new Float32Array(run.gradient.length);
  readArray(run.message.trained, gradient);
  let [errors, squares] = [0, 0];
  run.gradient.forEach((value, index) => {
    errors += ((gradient[index] as number) - value) ** 2;
    squares += value ** 2;
  });
  const gradientError = Math.sqrt(errors / squares);
  const most = tolerances[trainer.selfTest?.precision ?? 'float32'];
  const agrees = Math.abs(found - run.loss) <= most.loss * run.loss && gradientError <= most.gradient;
  return { verdict: agrees ? 'good' : 'bad', found, reference: run.loss, gradientError };
}

/** The first steps are not timed: they allocate, and may compile. */
async function train(trainer: Trainer, run: SelfTestRun): Promise<NonNullable<TrainerDiagnosis['training']>> {
  const order = { learningRate: 1e-3, changed: false, fresh: false };
  const first = await trainer.train({ ...order, steps: 2, seconds: launchSeconds });
  const begunMs = performance.now();
  const { steps, loss, tokens, skipped } = await trainer.train({
    ...order,
    steps: 10_000,
    seconds: trainingSeconds,
  });
  return {
    verdict: first.skipped + skipped === 0 && loss < first.loss ? 'good' : 'bad',
    parameters: run.gradient.length,
    tokensPerSecond: (tokens * second) / (performance.now() - begunMs),
    steps,
    skipped: first.skipped + skipped,
    firstLoss: first.loss,
    loss,
  };
}
