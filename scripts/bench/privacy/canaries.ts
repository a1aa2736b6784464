/** An engine trains on a random half of some canaries, and an observer of its deltas guesses which. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createRandom } from '@murmuration/base';
import { createGraphBuilder, int, type ParameterDeclaration, parametersKey } from '@murmuration/graph';
import { type CreatedRun, createRun } from '@murmuration/peer';
import type { Guarantee } from '@murmuration/privacy';
import { peerOf } from '../../lab/ledger.ts';
import { firstState, type Observed, replay } from '../leaks/observed.ts';
import { trainTogether } from '../leaks/train-together.ts';
import { type Audit, bestGuesses } from './audit-bound.ts';
import { audit } from './defaults.ts';
import { npy } from './npy.ts';

/** A delta has at most every fourth coordinate, so only every fourth belongs to a canary. */
const spread = 4;

/** The loss of a row is the one parameter that it names: its gradient is a unit vector, which clipping scales to the bound. */
function canaryRun(canaries: number): CreatedRun {
  const table: ParameterDeclaration = {
    name: 'table',
    shape: [spread * canaries, 1],
    initial: { kind: 'constant', value: 0 },
    decays: false,
  };
  const graph = createGraphBuilder('canaries');
  const inputs = [
    graph.input(table.name, 'float32', table.shape),
    graph.input('coordinate', 'int64', ['rows']),
  ];
  graph.output(
    graph.node('ReduceMean', [graph.node('Gather', inputs)], { keepdims: int(0) }, 'loss'),
    'float32',
    [],
  );
  const { rounds, steps, accumulate, lotShare } = audit;
  return createRun({
    name: 'audit',
    nonce: '0'.repeat(32),
    founders: [peerOf(0)],
    model: {
      graph: { ...graph.model(), metadata: { [parametersKey]: JSON.stringify([table]) } },
      data: { kind: 'arrays' },
    },
    rounds,
    steps,
    batch: Math.ceil((lotShare * canaries) / accumulate),
    inner: {
      optimizer: { kind: 'sgd', momentum: 0, nesterov: false },
      learningRate: 1,
      warmupRounds: 0,
      schedule: { kind: 'constant' },
      accumulate,
    },
    k: 1_024,
    kMin: 1_024,
    bits: 8,
    feedback: 1,
  });
}

function writeCanaries(folder: string, isIncluded: readonly boolean[]): string {
  const rows = BigInt64Array.from(isIncluded.flatMap((is, canary) => (is ? [BigInt(spread * canary)] : [])));
  mkdirSync(folder, { recursive: true });
  writeFileSync(join(folder, 'coordinate.npy'), npy('<i8', [rows.length], rows));
  return folder;
}

/** How far all deltas together move each canary's coordinate. */
function scoresOf(observed: Observed, canaries: number): Float64Array {
  const scores = new Float64Array(spread * canaries);
  for (const { sent } of replay(observed, firstState(observed.created)))
    for (const { change } of sent)
      for (const [at, index] of change.indices.entries())
        scores[index] = (scores[index] as number) + (change.values[at] as number);
  return scores.filter((_, index) => index % spread === 0);
}

/** A lower bound on ε at `audit.delta`. Without an `epsilon` the engine has no `privacy`: that is the control. */
export async function auditEngine(init: {
  readonly directory: string;
  readonly canaries: number;
  readonly epsilon?: number | undefined;
}): Promise<Audit> {
  const { directory, canaries, epsilon } = init;
  const { delta, rounds, guessShares } = audit;
  const random = createRandom('canaries');
  const isIncluded = Array.from({ length: canaries }, () => random.below(2) === 1);
  const guarantee: Guarantee | undefined =
    epsilon === undefined ? undefined : { epsilon, delta, unit: 'row' };
  const observed = await trainTogether({
    created: canaryRun(canaries),
    directory,
    rounds,
    data: [[writeCanaries(join(directory, 'canaries'), isIncluded)]],
    engine: { privacy: guarantee && { guarantee, ledger: join(directory, 'ledger') } },
  });
  if (observed.rounds.length < rounds)
    throw new Error(
      `The audit is incomplete: the engine sent ${observed.rounds.length} of ${rounds} deltas.`,
    );
  return bestGuesses([scoresOf(observed, canaries)], isIncluded, guessShares);
}
