/** What the demo measures after the run: the common model and a peer alone, on every language's held-out text. */
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { assert } from '@murmuration/base';
import { createEngine, type Engine } from '@murmuration/engine';
import { engineInitOf, openOffline } from '@murmuration/peer';
import { removeTree } from '@murmuration/system';
import { CliError } from '@murmuration/system/command';
import { evaluationBytesMax, languageName } from './defaults.ts';
import type { DemoRun } from './demo.ts';

/** Bits per byte by language. */
export type Losses = Readonly<Record<string, number>>;

export interface Measurement {
  readonly common: Losses;
  /** By the language that the lone peer trained on. */
  readonly alone: Readonly<Record<string, Losses>>;
  readonly exported: string;
}

export interface MeasureOptions {
  readonly directory: string;
  /** Languages of the peers that train alone, for as many steps as their twins in the run. */
  readonly solo: readonly string[];
  readonly languages: readonly string[];
  onProgress(text: string): void;
}

/** `model` names the engine's parameters for the progress line. */
async function lossesOf(
  engine: Pick<Engine, 'evaluate'>,
  { model, ...which }: { readonly model: string; readonly parameters?: 'local' },
  run: DemoRun,
  options: MeasureOptions,
): Promise<Losses> {
  const losses: Record<string, number> = {};
  for (const language of options.languages) {
    options.onProgress(`evaluating the ${model} on ${languageName(language)}`);
    const data = [run.textFolder(language)];
    const { bitsPerByte } = await engine.evaluate({
      ...which,
      data,
      part: 'held-out',
      bytesMax: evaluationBytesMax,
    });
    assert(bitsPerByte !== undefined, 'the demo trains on text');
    losses[language] = bitsPerByte;
  }
  return losses;
}

type Offline = Awaited<ReturnType<typeof openOffline>>;

export async function measure(run: DemoRun, options: MeasureOptions): Promise<Measurement> {
  const first = run.peers[0];
  assert(first, 'the demo has peers');
  const offline = await openOffline({ directory: first.directory, threads: availableParallelism() });
  try {
    if (offline.round !== run.rounds)
      throw new CliError(
        `Cannot evaluate the shared model: the ${languageName(first.language)} peer's checkpoint is at round ${offline.round}, not ${run.rounds}.`,
        {
          code: 'demo-failed',
          round: offline.round,
        },
      );
    const common = await lossesOf(offline.engine, { model: 'shared model' }, run, options);
    const exported = join(options.directory, 'model.onnx');
    await offline.engine.exportOnnx(exported);
    const alone: Record<string, Losses> = {};
    for (const { language, status } of run.peers)
      if (status?.step && options.solo.includes(language))
        alone[language] = await trainAlone(run, { language, steps: status.step }, offline, options);
    return { common, alone, exported };
  } finally {
    await offline.close();
  }
}

/** The same engine, the same first parameters, schedule and number of steps; no deltas, no other peers. */
async function trainAlone(
  run: DemoRun,
  { language, steps }: { readonly language: string; readonly steps: number },
  offline: Offline,
  options: MeasureOptions,
): Promise<Losses> {
  const directory = join(options.directory, 'alone', language);
  removeTree(directory);
  const graph = await offline.store.getBlob(offline.run.model.graph);
  const runId = offline.store.runId;
  assert(graph && runId, 'an opened run has its graph');
  const config = { data: [run.textFolder(language)], threads: availableParallelism(), niceness: 0 };
  const init = engineInitOf({ run: offline.run, runId, graph }, offline.store, config);
  const engine = await createEngine({ ...init, directory });
  try {
    await engine.open(offline.genesis);
    for (let round = 0, done = 0; done < steps; round++) {
      const target = Math.round(((round + 1) * steps) / run.rounds);
      if (target > done) await engine.train({ steps: target - done, round });
      done = Math.max(done, target);
      if (round % 10 === 0)
        options.onProgress(`training a ${languageName(language)}-only baseline: step ${done} of ${steps}`);
    }
    const model = `${languageName(language)}-only baseline`;
    return await lossesOf(engine, { model, parameters: 'local' }, run, options);
  } finally {
    await engine.close();
    removeTree(directory);
  }
}
