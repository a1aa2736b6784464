/**
 * KL regularization against catastrophic forgetting: a step adds the gradient of KL(base model ‖ model) on a few general samples
 * (Li and Hoiem 2016, "Learning without Forgetting"). It is computed on the learner's GPU, if there is `onDevice`.
 * With DP-SGD it is added after the noise, and reads no private data. Flags, the recipe and the trainer protocol call it `replay`.
 */

import { peerSeedsOf } from '@murmuration/base';
import { encoderOf, inputsOfSamples } from '@murmuration/datasets';
import type { Recipe } from '@murmuration/recipe';
import { replaySample } from '@murmuration/recipe/ingredients';
import type { Tokenizer } from '@murmuration/tokenizer';
import { createPredictor, distillationModel, type Predict } from '../graph/distributions.ts';
import { firstParameters } from '../graph/first-weights.ts';
import { createIntegerWeights } from '../graph/integer-weights.ts';
import type { PackedModel } from '../graph/packed-model.ts';
import { loadPass, type RunPass } from '../graph/packed-program.ts';
import { countedIn, type Pass, passesOf, sequencesIn } from '../graph/passes.ts';
import { movedRangesOf } from '../graph/recipe-facts.ts';
import { textContextOf } from '../graph/text-model.ts';
import { differentiateModel } from '../graph/training-graph.ts';
import { clipFactor } from '../optimizers/clip-factor.ts';
import { addInRanges } from '../optimizers/ranges.ts';
import type { TrainingInit } from '../training-init.ts';
import {
  integerBytesOf,
  type LearnerInit,
  type PlacedLearner,
  recomputesOnDevice,
} from './create-learner.ts';
import type { Learner } from './learner.ts';

interface KlParts extends LearnerInit {
  readonly onDevice?: PlacedLearner['onDevice'];
  readonly packed: PackedModel;
  readonly tokenizer: Tokenizer;
}

/** The general samples of a peer's step. */
export const klSamplesAt = (
  init: Pick<TrainingInit, 'run' | 'runId' | 'self'>,
  encoding: Parameters<typeof encoderOf>[0],
  step: number,
  samples: number,
): readonly Uint32Array[] =>
  Array.from({ length: samples }, (_, row) =>
    replaySample(encoderOf(encoding), `${peerSeedsOf(init).steps}/replay`, step * samples + row),
  );

/** The middle step has the KL term of its period: the first one would not see what the round's own steps have changed. */
export const klWeightAt = (step: number, { every, weight }: Recipe['replay']): number =>
  step % every === every >> 1 ? every * weight : 0;

/** Where a step has the KL term, adds the gradient of a period to what a learner has collected for that step. */
export type AddKl = (learner: Learner, step: number) => Promise<void>;

/** The KL divergence has no gradient while the model is the base model, so a run's first step needs no graph for it. */
export function createKl(init: TrainingInit, parts: KlParts, recipe: Recipe['replay']): AddKl | undefined {
  const { weight, samples, clipShare } = recipe;
  if (weight * samples === 0) return undefined;
  const { packed, optimizer, runModel, tokenizer, stepBytesMax, onDevice } = parts;
  const { parameters } = optimizer;
  const encoding = { tokenizer, context: textContextOf(init.run, runModel) };
  const call = onDevice ?? ((work) => work());
  const provider = onDevice ? parts.device.name : 'cpu';
  const program = {
    ...parts,
    parameters,
    provider,
    ...(stepBytesMax !== undefined && { freesMemory: true }),
  };
  const graphInit = onDevice ? { ...parts, checkpointActivations: recomputesOnDevice(parts) } : parts;
  const integers = createIntegerWeights({
    ...parts,
    integerBytesMax: init.trainer || onDevice ? 0 : integerBytesOf(parts),
  });
  let predict: Predict | undefined;
  let distill: RunPass | undefined;
  const base = firstParameters(init, runModel);
  const gradient = new Float32Array(parameters.length);
  const moved = movedRangesOf(runModel);
  async function differentiate(pass: Pass): Promise<void> {
    predict ??= await createPredictor(packed, program, integers);
    distill ??= await loadPass(differentiateModel(distillationModel(packed), graphInit), program, integers);
    const teacher = {
      type: 'float32',
      shape: [1, pass.counted, packed.vocabulary],
      data: await predict(base, pass),
    } as const;
    await distill({ ...pass.inputs, teacher }, gradient);
  }
  return async (learner, step) => {
    if (klWeightAt(step, recipe) === 0) return;
    const sequences = sequencesIn(inputsOfSamples(klSamplesAt(init, encoding, step, samples), -1), -1);
    const sum = optimizer.sum ?? optimizer.gradient;
    const scale = (klWeightAt(step, recipe) * learner.collected) / countedIn(sequences);
    await learner.pull('all');
    if (parameters.every((value, at) => value === base[at])) return;
    for (const pass of passesOf(sequences, -1, packed.tokensMax)) {
      await call(() => differentiate(pass));
      const normMax = pass.counted * clipShare * init.run.inner.clipNorm;
      const factor = scale * (clipShare ? clipFactor(gradient, moved, normMax) : 1);
      addInRanges(sum, gradient, factor, moved);
    }
    learner.push('all');
  };
}
