/** How many inner steps the demo does, so that it takes about as long on every machine. */
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { second } from '@murmuration/base';
import { openOffline } from '@murmuration/peer';
import { removeTree } from '@murmuration/system';
import { evaluationBytesMax, languages, model, training } from './defaults.ts';
import { demoRun, foundRun } from './found-run.ts';

/** From the first peer's start to the last measured loss. */
const aimMs: number = 215 * second;
/** Of it: starting peers, and waiting for one that was killed. */
const fixedMs: number = 20 * second;
/** Fewer teach too little for the closing table, and more show nothing new. */
const roundsMin = 24;
const roundsMax = 160;

const warmUpSteps = 2;
const timedMs: number = 2 * second;

/** Beside its inner steps a peer encodes, checks and applies deltas. */
const shareOfSteps = 0.9;
/** The late peer is there for half of the run. */
const peersInTheMean = languages.founders.length + 0.5;
/** A forward pass costs a third of a step. */
const stepsPerEvaluation = evaluationBytesMax / (model.context * training.batch) / 3;
const evaluations = 2 * (languages.founders.length + 1);

/**
 * The rounds that fit, when one inner step takes so long on one of the machine's cores while all are busy. One peer
 * trains alone afterwards, for as many steps, on all cores.
 */
export function roundsThatFit(stepMs: number, cores: number): number {
  const perStepOfAll = (stepMs * Math.max(1, peersInTheMean / cores)) / shareOfSteps;
  const alone = stepMs / Math.min(cores, 2);
  const left = aimMs - fixedMs - evaluations * stepsPerEvaluation * alone;
  const rounds = Math.floor(left / (training.steps * (perStepOfAll + alone)));
  return Math.min(roundsMax, Math.max(roundsMin, rounds));
}

/** Times the demo's own engines, as many at once as there are cores (and peers), on a run that is thrown away. */
export async function measureStepMs(directory: string, texts: readonly string[]): Promise<number> {
  const folder = join(directory, 'pace');
  removeTree(folder);
  const count = Math.min(availableParallelism(), languages.founders.length);
  const timeOne = async (index: number): Promise<number> => {
    const store = join(folder, String(index));
    await foundRun([store], demoRun(roundsMin));
    const { engine, close } = await openOffline({ directory: store, data: texts, threads: 1 });
    try {
      await engine.train({ steps: warmUpSteps, round: 0 });
      const startedMs = performance.now();
      let steps = 0;
      for (; performance.now() - startedMs < timedMs; steps++) await engine.train({ steps: 1, round: 0 });
      return (performance.now() - startedMs) / steps;
    } finally {
      await close();
    }
  };
  try {
    const times = await Promise.all(Array.from({ length: count }, (_, index) => timeOne(index)));
    return times.reduce((sum, time) => sum + time, 0) / count;
  } finally {
    removeTree(folder);
  }
}
