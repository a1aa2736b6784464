/** What a trainer needs for KL regularization: θ₀ in a file, and the general samples of its steps. */

import { join, resolve } from 'node:path';
import { inputsOfSamples } from '@murmuration/datasets';
import type { Recipe } from '@murmuration/recipe';
import { type RunMessage, type TrainOrder, writeArrays } from '@murmuration/trainer';
import { klColumnsMultiple } from '../defaults.ts';
import { initialFile, seededPieces } from '../graph/first-weights.ts';
import { textContextOf } from '../graph/text-model.ts';
import type { OpenedRun } from '../open-run.ts';
import { klSamplesAt, klWeightAt } from '../steps/kl.ts';
import type { TrainingInit } from '../training-init.ts';
import { writeSamples } from './given-samples.ts';

interface TrainerKlInit extends Pick<OpenedRun, 'runModel' | 'packed' | 'tokenizer'> {
  readonly init: TrainingInit;
  /** Of the arrays, and the trainer's own. */
  readonly folder: string;
  readonly directory: string;
}

export interface TrainerKl {
  readonly settings: NonNullable<RunMessage['replay']>;
  give(firstStep: number, steps: number): Pick<TrainOrder, 'replay' | 'replayWeights'>;
}

function baseFile({ init, runModel, directory }: TrainerKlInit): string {
  const { seed } = init.run.initial;
  if (seed === undefined) return initialFile(init, runModel);
  const file = join(directory, 'base-parameters');
  writeArrays(file, seededPieces(runModel, seed), 'w');
  return file;
}

/** Returns nothing for a run without KL regularization, and with differential privacy, where the engine adds it. */
export function klForTrainer(given: TrainerKlInit, recipe: Recipe['replay']): TrainerKl | undefined {
  const { init, runModel, packed, tokenizer, folder } = given;
  const { run, privacy } = init;
  const { weight, every, samples: perStep } = recipe;
  if (weight * perStep === 0 || !packed || privacy) return undefined;
  const context = textContextOf(run, runModel);
  return {
    settings: { weight, base: resolve(baseFile(given)), every },
    give(firstStep, steps) {
      const samples = Array.from({ length: steps }, (_, step) =>
        klSamplesAt(init, { tokenizer, context }, firstStep + step, perStep),
      );
      const longest = samples.flat().reduce((most, { length }) => Math.max(most, length - 1), 1);
      const columns = Math.min(context, klColumnsMultiple * Math.ceil(longest / klColumnsMultiple));
      const parts = samples.map((rows) => inputsOfSamples(rows, -1, columns));
      const replayWeights = samples.map((_, step) => klWeightAt(firstStep + step, recipe));
      return { replay: writeSamples(join(folder, 'replay'), parts, steps), replayWeights };
    },
  };
}
