/** The grid of ByzFL on our engine: how well peers learn Fashion-MNIST together while some of them lie. */

import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import {
  createRandom,
  exampleRun,
  formatFor,
  nameBlob,
  parseRunConfig,
  type RunConfig,
} from '@murmuration/base';
import { initializeParameters, parametersOf, writeModel } from '@murmuration/graph';
import { planBlock } from '../../../packages/delta/src/parameters/execution.ts';
import { applyBlock, settleBlock } from '../../../packages/delta/src/parameters/parameters.ts';
import { genesisState } from '../../../packages/protocol/src/ledger/genesis-state.ts';
import { blockAt, decide, peerOf } from '../../lab/ledger.ts';
import { type Pictures, readPictures, splitPictures } from './byzfl-images.ts';
import { createLiars, type Lie, lies, type Offered } from './byzfl-liars.ts';
import { byzflNetwork } from './byzfl-network.ts';
import { blobsOf, openSchool, type Student } from './byzfl-peers.ts';

const honestPeers = 10;
const roundSteps = 2;
/** Points of the curve come after so many steps, on so many test pictures. */
const [pointSteps, pointPictures] = [50, 2_000];

/** One training: who lies how, and how much the honest peers' data have in common. */
export interface Cell {
  readonly liars: number;
  /** γ: the share of the pictures that is dealt out at random; the others go by their classes. */
  readonly similarity: number;
  readonly lie: Lie;
  /** Inner steps of each honest peer, 25 pictures each. */
  readonly steps: number;
  readonly seed: number;
}

export interface MeasuredCell extends Cell {
  /** The share of the 10,000 test pictures that the common model tells right at the end. */
  readonly accuracy: number;
  readonly curve: readonly { readonly steps: number; readonly accuracy: number }[];
}

const cellsOf = (liars: number, similarity: number, said: readonly Lie[], steps: number): Cell[] =>
  said.map((lie) => ({ liars, similarity, lie, steps, seed: 0 }));

/** Those of byzfl.md: some ten minutes. */
export const someCells: readonly Cell[] = [
  ...cellsOf(4, 1, ['sign-flip'], 200),
  ...cellsOf(4, 0.33, ['sign-flip'], 200),
  ...cellsOf(1, 0, ['sign-flip'], 200),
  ...cellsOf(4, 0, lies, 200),
];

/** All of ByzFL's, with as many steps: some hours. */
export const allCells: readonly Cell[] = [1, 2, 3, 4].flatMap((liars) =>
  [1, 0.66, 0.33, 0].flatMap((similarity) => cellsOf(liars, similarity, lies, 800)),
);

interface Setting {
  readonly run: RunConfig;
  readonly graph: Uint8Array;
  readonly theta: Float32Array;
}

/** ByzFL's momentum takes in a tenth of each gradient, ours all: a tenth of its learning rate makes the same steps. */
function settingOf({ liars, steps, seed }: Cell): Setting {
  const model = byzflNetwork();
  const graph = writeModel(model);
  const theta = initializeParameters(parametersOf(model), `seed ${seed}`);
  const peers = honestPeers + liars;
  const aggregation: RunConfig['aggregation'] = {
    rule: 'clipped-mean',
    before: ['copies'],
    ...(liars > 0 && { liars: liars / peers }),
    // What few say counts as little as in a mean over all.
    kappa: Math.sqrt(peers),
    guestShare: 0.25,
    contributionsMax: 256,
  };
  const run = parseRunConfig({
    ...exampleRun,
    protocol: formatFor({ aggregation }),
    name: 'byzfl',
    model: { graph: nameBlob(graph).cid, bytes: graph.length },
    data: { kind: 'arrays' },
    batch: 25,
    initial: {
      seed: `seed ${seed}`,
      tensors: nameBlob(new Uint8Array(theta.buffer, theta.byteOffset, theta.byteLength)).cid,
      parameters: theta.length,
    },
    inner: {
      ...exampleRun.inner,
      optimizer: { kind: 'sgd', momentum: 0.9, nesterov: false },
      learningRate: 0.01,
      weightDecay: 1e-4,
      clipNorm: 100,
      schedule: { kind: 'constant' },
    },
    round: { ...exampleRun.round, steps: roundSteps, overlapSteps: 0 },
    delta: { chunk: 4_096, k: 64, kMin: 64, bits: 2, feedback: 1, blobBytesMax: theta.byteLength },
    aggregation,
    founders: Array.from({ length: peers }, (_, index) => peerOf(index)),
    rounds: Math.ceil(steps / roundSteps),
  });
  return { run, graph, theta };
}

/** Gives all rows in random order before any comes again. */
function inTurns(rows: Uint32Array, seed: string): () => number {
  const random = createRandom(seed);
  const order = rows.slice();
  let left = order.length;
  return () => {
    if (left === 0) left = order.length;
    const at = random.below(left--);
    const row = order[at] as number;
    order[at] = order[left] as number;
    order[left] = row;
    return row;
  };
}

/** Trains the honest peers of a cell against its liars. */
async function trainCell(
  cell: Cell,
  { train, test }: { readonly train: Pictures; readonly test: Pictures },
  onPoint: (point: MeasuredCell['curve'][number]) => void,
): Promise<MeasuredCell> {
  const { liars, similarity, lie, seed } = cell;
  const { run, graph, theta } = settingOf(cell);
  const school = await openSchool({ run, graph, theta, pictures: train });
  const { reader } = school;
  const students: Student[] = [];
  const parts = splitPictures(train.labels, { peers: honestPeers, similarity, seed: `${seed}` });
  for (const [index, rows] of parts.entries())
    students.push(await school.enrol(index, inTurns(rows, `${seed}/${index}`)));
  const lieTo = createLiars({ run }, { lie, count: liars });
  const common = (students[0] as Student).head;
  const curve: MeasuredCell['curve'][number][] = [];
  let state = genesisState(run);
  for (let round = 0; round < run.rounds; round++) {
    const honest: Offered[] = [];
    for (const trainee of students) {
      await trainee.train(roundSteps, round);
      honest.push({ trainee, delta: trainee.encode(), sequence: round });
    }
    const offers = [...honest, ...lieTo(state, honest)];
    const height = round + 1;
    const decided = decide(run, state, offers, height);
    state = decided.state;
    const { execution } = decided;
    const { step } = planBlock(common, reader, execution, blobsOf(offers.map(({ delta }) => delta)));
    const position = { block: blockAt(height), height };
    for (const { head, index } of students) {
      const { delta } = honest[index] as Offered;
      const own = execution.inputs
        .filter(({ blob }) => blob === delta.blob)
        .map(({ blob, clip, base, author }) => ({
          blob,
          clip,
          decoded: reader.read(blob, delta.bytes, author, base),
        }));
      applyBlock(head, { position, step, own });
      settleBlock(head, position.block);
    }
    const steps = height * roundSteps;
    if (steps % pointSteps > 0) continue;
    const point = { steps, accuracy: await school.accuracy(common.parameters, test, pointPictures) };
    curve.push(point);
    onPoint(point);
  }
  return { ...cell, accuracy: await school.accuracy(common.parameters, test, test.labels.length), curve };
}

export interface ByzflFigures {
  readonly cells: readonly MeasuredCell[];
  /** By number of liars and γ: the accuracy under the worst of the attacks that were measured. */
  readonly worst: Readonly<Record<string, number>>;
}

/**
 * Trains the cells one after another. `folder` has the four files of Fashion-MNIST; `results` gets a file for each cell,
 * so that a measurement which was stopped goes on there.
 */
export async function measureByzfl(options: {
  readonly folder: string;
  readonly results: string;
  readonly cells: readonly Cell[];
  readonly report?: (line: string) => void;
}): Promise<ByzflFigures> {
  const { folder, results, cells, report = () => undefined } = options;
  mkdirSync(results, { recursive: true });
  const pictures = { train: readPictures(folder, 'train'), test: readPictures(folder, 't10k') };
  const measured: MeasuredCell[] = [];
  for (const cell of cells) {
    const { liars, similarity, lie, steps, seed } = cell;
    const name = `byzfl-${liars}-liars-${similarity}-alike-${lie}-${steps}-steps-${seed}`;
    const path = join(results, `${name}.json`);
    if (!existsSync(path)) {
      const outcome = await trainCell(cell, pictures, (point) =>
        report(`${name}: ${point.accuracy.toFixed(3)} right after ${point.steps} steps`),
      );
      writeFileSync(`${path}.part`, `${JSON.stringify(outcome)}\n`);
      renameSync(`${path}.part`, path);
    }
    measured.push(JSON.parse(readFileSync(path, 'utf8')) as MeasuredCell);
  }
  const worst: Record<string, number> = {};
  for (const { liars, similarity, accuracy } of measured) {
    const key = `${liars} liars, γ ${similarity}`;
    worst[key] = Math.min(accuracy, worst[key] ?? 1);
  }
  return { cells: measured, worst };
}
