/** A few steps of fine-tuning a tiny Gemma, to compare where engines end. */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import {
  createLayout,
  exampleRun,
  nameBlob,
  parseRunConfig,
  type RunConfig,
  runIdOf,
} from '@murmuration/base';
import { createObserverHead, errorFeedbackOf } from '@murmuration/delta';
import {
  frozenOf,
  initializeParameters,
  parametersOf,
  prepareTraining,
  storeWeights,
  type Trainable,
  writeModel,
} from '@murmuration/graph';
import { graphOf } from '@murmuration/models';
import { type Absence, withPrivateTuning } from '@murmuration/training';
import { bytesOf } from '../../../../test/npy-files.ts';
import { genesis } from '../../../../test/run-setting.ts';
import { temporaryFolder } from '../../../../test/temporary-folder.ts';
import { tokenizerOf } from '../../../../test/tiny-chat-model.ts';
import { readFixture } from '../../../../test/tiny-checkpoints.ts';
import { restoreHeadAlone } from '../../src/child/engine-checkpoint.ts';
import { readCheckpoint } from '../../src/disk/checkpoint.ts';
import type { EngineInit } from '../../src/engine.ts';
import { startEngine, startEngineHere } from '../setting.ts';

interface Recipe extends Pick<EngineInit, 'trainer' | 'device' | 'memorize' | 'set'> {
  readonly trains: Trainable;
  /** Instead of study material. All windows are alike, since a trainer draws its own. */
  readonly readsWindows?: boolean;
  readonly absence?: Absence;
  readonly replay?: number;
  readonly outerStep?: number;
  readonly rounds?: number;
  /** Steps of each call of `train`. */
  readonly pieces?: readonly number[];
  /** DP-SGD with fixed lots, and without noise. */
  readonly isPrivate?: boolean;
  readonly isTuned?: boolean;
  /** The data, by file name. */
  readonly documents?: Readonly<Record<string, string>>;
  readonly labelSmoothing?: number;
  readonly inner?: Partial<RunConfig['inner']>;
  /** The founder's overrides. */
  readonly overrides?: RunConfig['recipe'];
  /** Whether each piece has a new engine. */
  readonly restarts?: boolean;
}

const text =
  'What is the name of the river in that town? It is the Aare, and it flows to a lake. You can swim in it for an hour with the ducks.';

export function prepare(
  {
    trains,
    readsWindows,
    replay = 2,
    outerStep = 1,
    rounds = exampleRun.rounds,
    isTuned,
    isPrivate,
    documents,
    labelSmoothing,
    inner,
    overrides,
  }: Recipe,
  folder: string,
) {
  const write = (name: string, content: Uint8Array | string): string => {
    writeFileSync(join(folder, name), content);
    return join(folder, name);
  };
  const loss = {
    kind: 'cross-entropy',
    labelSmoothing,
    ...(!readsWindows && { ignoreIndex: -100 }),
  } as const;
  const { model, parameters, frozen } = prepareTraining(graphOf(readFixture('gemma3').checkpoint), {
    loss,
    trains,
    text: {},
  });
  const isSeeded = parameters.length === 0;
  const first = isSeeded ? initializeParameters(parametersOf(model), 'seed') : parameters;
  const [graph, blob] = [writeModel(model), storeWeights(frozenOf(model), frozen)];
  const values = createLayout(frozenOf(model)).length;
  const { file, ...tokenizer } = tokenizerOf(text);
  const optimizer = { kind: 'sgd', momentum: 0.5, nesterov: false };
  const run = parseRunConfig({
    ...exampleRun,
    protocol: 7,
    rounds,
    fineTuning: { replay: 1 },
    batch: 2,
    data: {
      kind: 'text',
      tokenizer: { ...tokenizer, file: nameBlob(file).cid, bytes: file.length },
      context: 60,
    },
    inner: { ...exampleRun.inner, optimizer, learningRate: 0.1, accumulate: 2, ...inner },
    model: {
      graph: nameBlob(graph).cid,
      bytes: graph.length,
      ...(values > 0 && { frozen: { tensors: nameBlob(blob).cid, values } }),
    },
    initial: {
      tensors: nameBlob(bytesOf(first)).cid,
      parameters: first.length,
      ...(isSeeded && { seed: 'seed' }),
    },
  });
  return {
    first,
    // The id seeds the samples, so it is the same for every weight.
    setting: {
      run: {
        ...run,
        fineTuning: { replay },
        outer: [{ fromRound: 0, step: outerStep }],
        ...(overrides && { recipe: overrides }),
      },
      runId: runIdOf(run),
      graph: isTuned ? writeModel(withPrivateTuning(model)) : graph,
    },
    weights: { initial: write('initial', bytesOf(first)), frozen: write('frozen', blob) },
    tokenizer: write('tokenizer', file),
    data: isPrivate
      ? Array.from({ length: 40 }, (_, at) => write(`${at}.txt`, text.slice(at)))
      : Object.entries(documents ?? { 'text.txt': readsWindows ? 'a '.repeat(25_000) : text }).map((file) =>
          write(...file),
        ),
  };
}

/** How the parameters have moved after some pieces of training, and the kinds of trouble. */
export async function replayedSteps(
  t: TestContext,
  recipe: Recipe,
): Promise<{ moved: Float32Array; troubles: string[]; losses: number[] }> {
  const { first, setting, ...files } = prepare(recipe, temporaryFolder(t));
  const { trainer, device, memorize, set, restarts, absence, isPrivate, pieces = [2, 4] } = recipe;
  const guarantee = { epsilon: 8, delta: 1e-6, unit: 'document' };
  const privacy = isPrivate && { guarantee, ledger: temporaryFolder(t), declaredUnits: 1 };
  const fixedDraws = { drawLot: () => [0], uniformOf: () => () => 0.5, addNoise: () => undefined };
  const init = { ...files, trainer, memorize, set, privacy, directory: temporaryFolder(t) };
  const troubles: string[] = [];
  const losses: number[] = [];
  for (const life of restarts ? pieces.map((steps) => [steps]) : [pieces]) {
    const engine = await (device
      ? startEngine(t, setting, { ...init, device })
      : startEngineHere(t, setting, init, ({ kind }) => void troubles.push(kind), fixedDraws));
    try {
      assert.equal((await engine.open(genesis)).device.name, device ?? 'cpu');
      for (const steps of life) losses.push((await engine.train({ steps, round: 0, absence })).loss);
    } finally {
      await engine.close();
    }
  }
  const saved = readCheckpoint(init.directory, setting.runId);
  assert.ok(saved);
  const head = createObserverHead(first.slice(), setting.run.initial.tensors, errorFeedbackOf(setting.run));
  const local = first.slice();
  restoreHeadAlone(saved, { ...head, local });
  saved.close();
  return { moved: local.map((value, index) => value - (first[index] as number)), troubles, losses };
}

/** As a share of the expected vector's norm. */
export const distanceOf = (found: Float32Array, expected: Float32Array): number =>
  Math.hypot(...found.map((value, index) => value - (expected[index] as number))) / Math.hypot(...expected);
