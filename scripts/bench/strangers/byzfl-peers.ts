/** Peers that learn to tell pictures apart, each with the production engine's steps, error feedback and deltas. */

import { type Cid, deltaSettings, type RunConfig, runDigest, runIdOf } from '@murmuration/base';
import { sha256 } from '@murmuration/system';
import { type Inputs, sizeInputs } from '../../../packages/datasets/src/batches/inputs.ts';
import type { SampleSource } from '../../../packages/datasets/src/batches/samples.ts';
import { encodeTrained } from '../../../packages/delta/src/parameters/contribution.ts';
import { createHead } from '../../../packages/delta/src/parameters/create-head.ts';
import { DeltaReader } from '../../../packages/delta/src/parameters/delta-reader.ts';
import { errorFeedbackOf } from '../../../packages/delta/src/parameters/error-feedback.ts';
import type { EncodedDelta, TrainingHead } from '../../../packages/delta/src/parameters/parameters.ts';
import { openFrozenWeights } from '../../../packages/training/src/graph/frozen-weights.ts';
import { createForwardProgram, createTrainingProgram } from '../../../packages/training/src/graph/program.ts';
import { readRunModel } from '../../../packages/training/src/graph/run-model.ts';
import { createOptimizer } from '../../../packages/training/src/optimizers/optimizer.ts';
import { TimeCount } from '../../../packages/training/src/schedule/time-use.ts';
import { createHostLearner } from '../../../packages/training/src/steps/learner.ts';
import { createTraining } from '../../../packages/training/src/steps/training.ts';
import { freshCounters } from '../../../packages/training/src/steps/training-context.ts';
import { blockAt, peerOf } from '../../lab/ledger.ts';
import type { Pictures } from './byzfl-images.ts';
import { classes, pictureSize } from './byzfl-network.ts';

const pixelsOf = pictureSize * pictureSize;
/** Of Fashion-MNIST's pixels from 0 to 1. */
const [pixelMean, pixelDeviation] = [0.286, 0.353];
const testBatch = 500;

/** Writes pictures into a batch from its first place on. */
function fillBatch(inputs: Inputs, { pixels, labels }: Pictures, rows: ArrayLike<number>): void {
  const images = inputs.images?.data as Float32Array;
  const answers = inputs.labels?.data as BigInt64Array;
  for (let place = 0; place < rows.length; place++) {
    const row = rows[place] as number;
    answers[place] = BigInt(labels[row] as number);
    for (let i = 0; i < pixelsOf; i++)
      images[place * pixelsOf + i] =
        ((pixels[row * pixelsOf + i] as number) / 255 - pixelMean) / pixelDeviation;
  }
}

/** An honest peer. */
export interface Student {
  readonly index: number;
  readonly head: TrainingHead<Float32Array>;
  train(steps: number, round: number): Promise<void>;
  encode(): EncodedDelta;
}

export interface School {
  readonly run: RunConfig;
  readonly reader: DeltaReader;
  /** A peer with these rows of the pictures, which it sees in the order of `next`. */
  enrol(index: number, next: () => number): Promise<Student>;
  /** The share of pictures that θ tells right. */
  accuracy(theta: Float32Array, test: Pictures, count: number): Promise<number>;
}

const shapes = { images: [1, pictureSize, pictureSize], labels: [] } as const;

export async function openSchool(init: {
  readonly run: RunConfig;
  readonly graph: Uint8Array;
  readonly theta: Float32Array;
  readonly pictures: Pictures;
}): Promise<School> {
  const { run, graph, theta, pictures } = init;
  const runId = runIdOf(run);
  const runModel = readRunModel(graph, run);
  const { declarations, layout, inputs, averages } = runModel;
  const reader = new DeltaReader({ run, runId }, { hash: sha256, random: Math.random });
  const frozen = openFrozenWeights(runModel.model);
  const forward = await createForwardProgram({ runModel, frozen, threads: 1, output: 'logits' });
  return {
    run,
    reader,
    async enrol(index, next) {
      const optimizer = createOptimizer({ declarations, layout, inner: run.inner, threads: 1 });
      const { parameters, gradient } = optimizer;
      const program = await createTrainingProgram({
        runModel,
        frozen,
        sizes: sizeInputs(inputs, run.batch, shapes),
        noiseSeed: 'noise',
        checkpointActivations: false,
        threads: 1,
        provider: 'cpu',
        parameters,
        gradient,
      });
      const source: SampleSource = {
        position: 0,
        fill: (batch) => fillBatch(batch, pictures, Array.from({ length: run.batch }, next)),
      };
      const counters = freshCounters();
      const time = new TimeCount(() => performance.now());
      const training = createTraining({
        run,
        learner: createHostLearner(program, optimizer),
        source,
        counters,
        report: () => undefined,
        tell: () => undefined,
        reset: () => undefined,
        timeUse: () => time.read(),
      });
      const head = createHead(theta.slice(), parameters, blockAt(0), errorFeedbackOf(run));
      return {
        index,
        head,
        async train(steps, round) {
          const job = training.plan({ steps, round });
          while (!(await job.slice()));
        },
        encode: () =>
          encodeTrained(head, counters, reader, {
            run,
            runDigest: runDigest(runId),
            self: peerOf(index),
            kept: averages,
            k: deltaSettings(run).k,
            moments: undefined,
          }),
      };
    },
    async accuracy(parameters, test, count) {
      let right = 0;
      for (let start = 0; start < count; start += testBatch) {
        const rows = Array.from({ length: Math.min(testBatch, count - start) }, (_, place) => start + place);
        const batch: Inputs = {
          images: {
            type: 'float32',
            shape: [rows.length, ...shapes.images],
            data: new Float32Array(rows.length * pixelsOf),
          },
          labels: { type: 'int64', shape: [rows.length], data: new BigInt64Array(rows.length) },
        };
        fillBatch(batch, test, rows);
        const logits = await forward.run(parameters, batch);
        for (const [place, row] of rows.entries()) {
          const scores = logits.subarray(place * classes, (place + 1) * classes);
          if (scores.indexOf(Math.max(...scores)) === test.labels[row]) right++;
        }
      }
      return right / count;
    },
  };
}

/** The blobs of a block by their names. */
export const blobsOf = (deltas: readonly EncodedDelta[]): Map<Cid, Uint8Array> =>
  new Map(deltas.map(({ blob, bytes }) => [blob, bytes]));
