/** Steps that weigh each target (token-weights.ts), and score it for adaptive sampling. */

import type { TargetScores } from '@murmuration/datasets';
import { createGraphBuilder, int, labelSmoothingOf, type Model } from '@murmuration/graph';
import type { Recipe } from '@murmuration/recipe';
import { createTensor } from '../runtime/load-runtime.ts';
import { withoutLoss } from './distributions.ts';
import type { PackedModel } from './packed-model.ts';
import { loadPackedTraining, mix, type PackedTrainingInit } from './packed-program.ts';
import { countedIn, passesOf, sequencesIn } from './passes.ts';
import type { TrainingProgram } from './program.ts';
import { tokenWeightsOf } from './token-weights.ts';

/**
 * A cross-entropy in which each target has its part of the input `shares`. `scores` are their log-probabilities, and with
 * label smoothing `smoothed` are their negative losses.
 */
function weightedModel(packed: PackedModel, smoothing: number): Model {
  const graph = createGraphBuilder('study', withoutLoss(packed));
  const rows = graph.node('Reshape', ['logits', graph.int64s([-1, packed.vocabulary])]);
  const chosen = graph.input('chosen', 'int64', ['predictions', 1]);
  const all = graph.node('LogSoftmax', [rows], { axis: int(-1) });
  const scores = graph.node('GatherElements', [all, chosen], { axis: int(1) }, 'scores');
  let smoothed = scores;
  if (smoothing > 0) {
    const mean = graph.node('ReduceMean', [all, graph.int64s([1])], { keepdims: int(1) });
    const own = graph.node('Mul', [scores, graph.float32(1 - smoothing)]);
    smoothed = graph.node('Add', [own, graph.node('Mul', [mean, graph.float32(smoothing)])], {}, 'smoothed');
    graph.output(smoothed, 'float32', ['predictions', 1]);
  }
  const terms = graph.node('Mul', [smoothed, graph.input('shares', 'float32', ['predictions', 1])]);
  const total = graph.node('ReduceSum', [terms], { keepdims: int(0) });
  graph.output(graph.node('Neg', [total], {}, 'loss'), 'float32', []);
  graph.output(scores, 'float32', ['predictions', 1]);
  return graph.model();
}

const sum = (values: Float32Array): number => values.reduce((total, value) => total + value, 0);

export async function createStudyTraining(
  init: PackedTrainingInit,
  recipe: Recipe,
): Promise<TrainingProgram> {
  const { packed, gradient } = init;
  const smoothing = labelSmoothingOf(init.runModel.model);
  const model = weightedModel(packed, smoothing);
  const { runPacked, inputs } = await loadPackedTraining({ ...init, packed: { ...packed, model } });
  const part = new Float32Array(gradient.length);
  const scores: TargetScores[number][] = new Array(inputs.tokens?.shape[0]);
  return {
    inputs,
    ...(recipe.loss.adaptiveSampling && { scores }),
    async run(_, onPart) {
      const sequences = sequencesIn(inputs, packed.ignored);
      const done = { targets: 0, weight: 0, loss: 0 };
      scores.fill(undefined);
      gradient.fill(0);
      for (const pass of passesOf(sequences, packed.ignored, packed.tokensMax)) {
        const shape = [pass.counted, 1];
        const weights = Float32Array.from(pass.sequences.flatMap((each) => tokenWeightsOf(each, recipe)));
        const scored = new Float32Array(pass.counted);
        const smoothed = smoothing > 0 ? new Float32Array(pass.counted) : undefined;
        let start = 0;
        for (const { row, counted } of pass.sequences) {
          scores[row] = scored.subarray(start, start + counted);
          start += counted;
        }
        const weight = sum(weights);
        const shares = { type: 'float32', shape, data: weights.map((each) => each / weight) } as const;
        const chosen = { type: 'int64', shape, data: pass.inputs.targets?.data as BigInt64Array } as const;
        await runPacked({ ...pass.inputs, chosen, shares }, part, {
          scores: createTensor('float32', scored, shape),
          ...(smoothed && { smoothed: createTensor('float32', smoothed, shape) }),
        });
        done.targets += pass.counted;
        done.weight += weight;
        done.loss -= sum(smoothed ?? scored);
        mix(gradient, part, weight / done.weight);
        onPart?.(done.targets / countedIn(sequences));
      }
      return done.loss / Math.max(1, done.targets);
    },
  };
}
