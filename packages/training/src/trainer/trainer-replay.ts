/** What a trainer needs for replay: θ₀ in a file, and the general samples of its steps. */

import { join, resolve } from 'node:path';
import { inputsOfSamples } from '@murmuration/datasets';
import type { Recipe } from '@murmuration/recipe';
import { type RunMessage, type TrainOrder, writeArrays } from '@murmuration/trainer';
import { replayColumnsMultiple } from '../defaults.ts';
import { initialFile, seededPieces } from '../graph/first-weights.ts';
import { textContextOf } from '../graph/text-model.ts';
import type { OpenedRun } from '../open-run.ts';
import { replayedAt, replayWeightAt } from '../steps/replay.ts';
import type { TrainingInit } from '../training-init.ts';
import { writeSamples } from './given-samples.ts';

interface TrainerReplayInit extends Pick<OpenedRun, 'runModel' | 'packed' | 'tokenizer'> {
  readonly init: TrainingInit;
  /** Of the arrays, and the trainer's own. */
  readonly folder: string;
  readonly directory: string;
}

export interface TrainerReplay {
  readonly settings: NonNullable<RunMessage['replay']>;
  give(firstStep: number, steps: number): Pick<TrainOrder, 'replay' | 'replayWeights'>;
}

function baseFile({ init, runModel, directory }: TrainerReplayInit): string {
  const { seed } = init.run.initial;
  if (seed === undefined) return initialFile(init, runModel);
  const file = join(directory, 'base-parameters');
  writeArrays(file, seededPieces(runModel, seed), 'w');
  return file;
}

/** Returns nothing for a run without replay, and with differential privacy, where the engine adds it. */
export function replayForTrainer(
  given: TrainerReplayInit,
  recipe: Recipe['replay'],
): TrainerReplay | undefined {
  const { init, runModel, packed, tokenizer, folder } = given;
  const { run, privacy } = init;
  const { weight, every, samples: perStep } = recipe;
  if (weight * perStep === 0 || !packed || privacy) return undefined;
  const context = textContextOf(run, runModel);
  return {
    settings: { weight, base: resolve(baseFile(given)), every },
    give(firstStep, steps) {
      const samples = Array.from({ length: steps }, (_, step) =>
        replayedAt(init, { tokenizer, context }, firstStep + step, perStep),
      );
      const longest = samples.flat().reduce((most, { length }) => Math.max(most, length - 1), 1);
      const columns = Math.min(context, replayColumnsMultiple * Math.ceil(longest / replayColumnsMultiple));
      const parts = samples.map((rows) => inputsOfSamples(rows, -1, columns));
      const replayWeights = samples.map((_, step) => replayWeightAt(firstStep + step, recipe));
      return { replay: writeSamples(join(folder, 'replay'), parts, steps), replayWeights };
    },
  };
}
