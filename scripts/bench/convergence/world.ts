/**
 * The peers of one training in one process: each has the production engine's model, samples, optimizer, inner steps and
 * head (θ, θ_local, residual, deltas on their way). Only processes, disks and the network between them are left out.
 */

import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type Cid, cidOf, runDigest, runIdOf } from '@murmuration/base';
import { sha256 } from '@murmuration/files';
import type { PooledDelta } from '@murmuration/parameters/internal';
import { byteTokenizer } from '@murmuration/tokenizer';
import { type Inputs, sizeInputs } from '../../../packages/datasets/src/batches/inputs.ts';
import type { RunData, SampleSource } from '../../../packages/datasets/src/batches/samples.ts';
import { readTextData } from '../../../packages/datasets/src/batches/text/text-samples.ts';
import { createEvaluation } from '../../../packages/evaluator/src/evaluation.ts';
import { encodeTrained } from '../../../packages/parameters/src/contribution.ts';
import { createHead } from '../../../packages/parameters/src/create-head.ts';
import { DeltaReader } from '../../../packages/parameters/src/delta-reader.ts';
import { errorFeedbackOf } from '../../../packages/parameters/src/error-feedback.ts';
import type { EncodedDelta, TrainingHead } from '../../../packages/parameters/src/parameters.ts';
import { openFrozenWeights } from '../../../packages/training/src/graph/frozen-weights.ts';
import {
  createForwardProgram,
  createTrainingProgram,
  type TrainingProgram,
} from '../../../packages/training/src/graph/program.ts';
import { type RunModel, readRunModel } from '../../../packages/training/src/graph/run-model.ts';
import { createOptimizer, type Optimizer } from '../../../packages/training/src/optimizers/optimizer.ts';
import { TimeCount } from '../../../packages/training/src/schedule/time-use.ts';
import {
  type CommonMoments,
  createCommonMoments,
} from '../../../packages/training/src/steps/common-moments.ts';
import { createHostLearner, type Learner } from '../../../packages/training/src/steps/learner.ts';
import { createTraining } from '../../../packages/training/src/steps/training.ts';
import {
  freshCounters,
  type TrainingCounters,
} from '../../../packages/training/src/steps/training-context.ts';
import type { TrainingTrouble } from '../../../packages/training/src/trouble.ts';
import { peerOf, type Setting, settingOf, type TrainingPlan } from './plan.ts';

const splitSeed = 'split';
const threads = 1;
/** Windows of an evaluation that go through the model at once. */
const evaluationBatch = 32;

/** A peer of a training. */
export interface Trainee {
  readonly index: number;
  readonly head: TrainingHead<Float32Array>;
  readonly optimizer: Optimizer;
  readonly learner: Learner;
  readonly counters: TrainingCounters;
  readonly moments: CommonMoments | undefined;
  /** Inner steps at a round's learning rate. */
  train(steps: number, round: number): Promise<void>;
  /** Sends a delta of what was trained since the last one. */
  encode(pool?: readonly PooledDelta[]): EncodedDelta;
}

export interface World {
  readonly plan: TrainingPlan;
  readonly setting: Setting;
  readonly reader: DeltaReader;
  /** The text of each language. */
  readonly data: readonly RunData[];
  /**
   * A peer that has the text of some of the languages, and a micro-batch of each in turn. `change` is what a liar makes
   * of them.
   */
  createTrainee(
    index: number,
    languages: readonly number[],
    change?: (samples: Inputs) => void,
  ): Promise<Trainee>;
  /** The loss on each language's held-out text, nats per byte. */
  lossesOf(parameters: Float32Array): Promise<number[]>;
  /** Distinct tokens that each peer trains on, a power of two. */
  readonly texts: readonly number[];
}

/** Blocks have made-up names. */
export const blockAt = (height: number): Cid =>
  cidOf(new TextEncoder().encode(`block ${height}`), 'dag-cbor');

function inTurn(sources: readonly SampleSource[], change?: (samples: Inputs) => void): SampleSource {
  let position = 0;
  return {
    get position() {
      return position;
    },
    fill(inputs) {
      sources[position % sources.length]?.fill(inputs);
      change?.(inputs);
      position++;
    },
  };
}

/** Peers take turns with one session: hundreds would not fit into the processor's cache. */
async function createTraineeOf(
  { plan, setting, reader }: Pick<World, 'plan' | 'setting' | 'reader'>,
  runModel: RunModel,
  data: readonly RunData[],
) {
  const { run, theta } = setting;
  const { declarations, layout, inputs, kept } = runModel;
  const sizes = sizeInputs(inputs, run.batch, data[0]?.sampleShapes ?? {});
  const digest = runDigest(runIdOf(run));
  const shared = { parameters: theta.slice(), gradient: new Float32Array(theta.length) };
  const session = await createTrainingProgram({
    runModel,
    frozen: openFrozenWeights(runModel.model),
    sizes,
    noiseSeed: 'noise',
    checkpointActivations: false,
    threads,
    provider: 'cpu',
    ...shared,
  });
  return async (
    index: number,
    languages: readonly number[],
    change?: (samples: Inputs) => void,
  ): Promise<Trainee> => {
    const optimizer = createOptimizer({ declarations, layout, inner: run.inner, threads });
    const { parameters, gradient } = optimizer;
    const program: TrainingProgram = {
      inputs: session.inputs,
      async run(counter) {
        shared.parameters.set(parameters);
        const loss = await session.run(counter);
        gradient.set(shared.gradient);
        return loss;
      },
    };
    const source = inTurn(
      languages.flatMap(
        (language) =>
          data[language]?.source({ seed: `${plan.seed}/${plan.crowd ? index : language}`, position: 0 }) ??
          [],
      ),
      change,
    );
    const counters = freshCounters();
    const learner = createHostLearner(program, optimizer);
    const time = new TimeCount(() => performance.now());
    const training = createTraining({
      run,
      learner,
      source,
      counters,
      report: () => undefined,
      tell: refuse,
      reset: () => undefined,
      timeUse: () => time.read(),
    });
    const head = createHead(theta.slice(), parameters, blockAt(0), errorFeedbackOf(run));
    const moments = createCommonMoments(run, optimizer, runModel.moments);
    return {
      index,
      head,
      optimizer,
      learner,
      counters,
      moments,
      async train(steps, round) {
        const job = training.plan({ steps, round });
        while (!(await job.slice()));
      },
      encode: (pool) =>
        encodeTrained(head, counters, reader, {
          run,
          runDigest: digest,
          self: peerOf(index),
          kept,
          k: plan.k,
          pool,
          moments,
        }),
    };
  };
}

/** A method that skips steps is compared with nothing. */
function refuse(trouble: TrainingTrouble): never {
  throw new Error(`expected a plan whose steps are all finite, got ${JSON.stringify(trouble)}`);
}

const folders: string[] = [];
process.once('exit', () => {
  for (const folder of folders) rmSync(folder, { recursive: true, force: true });
});

/** A folder that goes when the process ends. */
function temporaryFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'murmuration-convergence-'));
  folders.push(folder);
  return folder;
}

/** A folder with the beginning of the text in another one, whole lines of at most so many bytes. */
function beginningOf(folder: string, bytes: number): string {
  const files = readdirSync(folder).sort();
  const text = Buffer.concat(files.map((file) => readFileSync(join(folder, file)))).subarray(0, bytes);
  const beginning = temporaryFolder();
  writeFileSync(join(beginning, 'text.txt'), text.subarray(0, text.lastIndexOf('\n') + 1));
  return beginning;
}

/** `texts` are the peers' folders, a language each; `heldOutBytes` of each are what the loss is measured on. */
export async function createWorld(
  plan: TrainingPlan,
  texts: readonly string[],
  heldOutBytes: number,
): Promise<World> {
  const setting = settingOf(plan);
  const { run, graph } = setting;
  const runModel = readRunModel(graph, run);
  const reader = new DeltaReader({ run, runId: runIdOf(run) }, { hash: sha256, random: Math.random });
  const read = (path: string): Promise<RunData> =>
    readTextData({
      ...{ paths: [path], splitSeed, context: plan.context, batch: plan.batch },
      ...{ tokenizer: byteTokenizer, ignored: undefined, directory: temporaryFolder() },
    });
  const data = await Promise.all((plan.crowd ? texts : texts.slice(0, plan.peers)).map(read));
  const training = await Promise.all(
    data.map((whole, index) => {
      const bytes = plan.textBytes?.[index] ?? 0;
      return bytes > 0 ? read(beginningOf(texts[index] as string, bytes)) : whole;
    }),
  );
  const program = await createForwardProgram({
    runModel,
    frozen: openFrozenWeights(runModel.model),
    threads,
    output: 'loss',
  });
  const request = {
    data: undefined,
    part: 'held-out',
    batch: evaluationBatch,
    bytesMax: heldOutBytes,
  } as const;
  const heldOut = await Promise.all(
    data
      .slice(0, data.length - (plan.attack?.liars ?? 0))
      .map(async (language) => Array.fromAsync(await language.batches(request))),
  );
  return {
    plan,
    setting,
    reader,
    data,
    texts: training.map(({ report }) => 2 ** Math.floor(Math.log2(report?.tokens ?? 1))),
    createTrainee: await createTraineeOf({ plan, setting, reader }, runModel, training),
    async lossesOf(parameters) {
      const losses: number[] = [];
      for (const batches of heldOut) {
        const job = createEvaluation({
          program: async () => program,
          parameters: { values: parameters },
          batches: batches.values(),
          part: 'held-out',
          unit: 'tokens',
        });
        while (!(await job.slice()));
        losses.push(job.result().loss);
      }
      return losses;
    },
  };
}
