/** The texts of one training, and its peers: engines of the laboratory, whose state the methods may change. */

import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createRandom, runIdOf } from '@murmuration/base';
import type { Inputs, RunData, SampleSource } from '@murmuration/datasets';
import type { PooledDelta } from '@murmuration/delta';
import { DeltaReader, type EncodedDelta } from '@murmuration/delta';
import { sha256 } from '@murmuration/system';
import { byteTokenizer } from '@murmuration/tokenizer';
import { openRun, type TrainingState, type TrainingTrouble } from '@murmuration/training';
import { readTextData } from '../../../packages/datasets/src/batches/text/text-samples.ts';
import type { TrainingHead } from '../../../packages/delta/src/parameters/parameters.ts';
import type { ServedEngine } from '../../../packages/engine/src/child/child-engine.ts';
import { createEvaluation } from '../../../packages/engine/src/evaluator/evaluation.ts';
import { createForwardProgram } from '../../../packages/training/src/graph/program.ts';
import { encode, startEngine } from '../../lab/engine.ts';
import { peerOf } from '../../lab/ledger.ts';
import { type Setting, settingOf, type TrainingPlan } from './plan.ts';

const splitSeed = 'split';
const threads = 1;
/** Windows of an evaluation that go through the model at once. */
const evaluationBatch = 32;

/** A peer of a training. */
export interface Trainee extends TrainingState {
  readonly index: number;
  readonly head: TrainingHead<Float32Array>;
  readonly engine: ServedEngine;
  /** Inner steps at a round's learning rate. */
  train(steps: number, round: number): Promise<void>;
  /** Sends a delta of what was trained since the last one. */
  encode(pool?: readonly PooledDelta[]): Promise<EncodedDelta>;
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
  const { run, graph, theta } = setting;
  const directory = temporaryFolder();
  const weights = { initial: join(directory, 'initial') };
  writeFileSync(weights.initial, theta);
  // Generative replay would bypass `fill`, in which liars change their samples.
  const set = { 'tags.share': 0, 'tags.replayShare': 0 };
  const init = { run, runId: runIdOf(run), set, graph, weights, threads, niceness: 0 };
  const opened = await openRun({ ...init, self: peerOf(0), directory, data: [] }, refuse);
  const random = createRandom('reader');
  const reader = new DeltaReader(init, { hash: sha256, random: () => random.unit() });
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
  const { runModel, frozen } = opened;
  const program = await createForwardProgram({ runModel, frozen, threads, output: 'loss' });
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
    async createTrainee(index, languages, change) {
      const sources = languages.flatMap(
        (language) =>
          training[language]?.source({
            seed: `${plan.seed}/${plan.crowd ? index : language}`,
            position: 0,
          }) ?? [],
      );
      const own = { ...(data[languages[0] ?? 0] as RunData), source: () => inTurn(sources, change) };
      const paths = languages.flatMap((language) => texts[language] ?? []);
      const { engine } = await startEngine(
        { ...init, self: peerOf(index), directory: temporaryFolder(), data: paths },
        { opened: { ...opened, data: own }, reader, tell: refuse },
      );
      const state = engine.trainingState();
      return {
        ...state,
        head: state.head as Trainee['head'],
        index,
        engine,
        async train(steps, round) {
          if (steps > 0) await engine.train({ steps, round });
        },
        encode: (pool) => encode(engine, pool),
      };
    },
    async lossesOf(parameters) {
      const losses: number[] = [];
      for (const batches of heldOut) {
        const job = createEvaluation({
          program,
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
