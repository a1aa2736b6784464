import { textSettingsOf } from '@murmuration/base';
import { shareFiles } from '@murmuration/datasets';
import { copyVector, type Head } from '@murmuration/parameters';
import type { TrainerParts, TrainingState } from '@murmuration/training';
import {
  certifiesStatistics,
  firstParameters,
  type OpenedRun,
  type TrainingInit,
} from '@murmuration/training';
import { DeltaScores } from './delta-scores.ts';
import type { Evaluator } from './evaluator.ts';
import type { GenerationOptions } from './generation.ts';
import { gradientsOfLearner, gradientsOfTrainer, type HeldOutGradients } from './held-out-gradient.ts';
import { createInference } from './inference.ts';
import type { ExportOptions } from './write-exported-model.ts';

export interface EvaluatorParts
  extends OpenedRun,
    Pick<TrainerParts, 'learner' | 'trainer' | 'protection' | 'reader' | 'schedule'> {
  readonly init: TrainingInit;
}

interface ServedEvaluator extends Evaluator {
  generate(prompt: string, options: GenerationOptions): Promise<string>;
  exportOnnx(path: string, options?: ExportOptions): Promise<void>;
}

function gradientsAt(
  head: Head,
  { learner, trainer, protection }: EvaluatorParts,
): HeldOutGradients | undefined {
  // Scores measured on private data would leak it.
  if (protection) return undefined;
  const { parameters, local } = head;
  // Only an observer's vectors are in files.
  if (!(parameters instanceof Float32Array && local instanceof Float32Array)) return undefined;
  if (trainer?.canGiveGradients) return gradientsOfTrainer(trainer, { parameters });
  return (
    learner?.gradient &&
    gradientsOfLearner({ inputs: learner.inputs, gradient: learner.gradient }, { parameters, local })
  );
}

/** `Evaluator` in the engine's process, with the other calls that only read the model. */
export function serveEvaluator(
  parts: EvaluatorParts,
  state: () => Pick<TrainingState, 'head' | 'counters'>,
): ServedEvaluator {
  const { init, runModel, data: own } = parts;
  const inference = createInference({
    ...parts,
    run: init.run,
    threads: init.threads,
    tokenizerPath: init.tokenizer,
  });
  let scores: DeltaScores | undefined;

  /**
   * A copy of the parameters. Where the run does not certify running statistics, they are this engine's own. With
   * differential privacy they are those of θ, also where an earlier version has collected others.
   */
  function copyOf(which: 'common' | 'local'): Float32Array {
    const { head, counters } = state();
    const { runner, parameters, local = parameters } = head;
    const copy = new Float32Array(parameters.length);
    copyVector(runner, which === 'local' ? local : parameters, copy);
    if (certifiesStatistics(init.run) || counters.isProtected || init.privacy) return copy;
    if (local instanceof Float32Array)
      for (const { start, end } of runModel.averages) copy.set(local.subarray(start, end), start);
    return copy;
  }

  return {
    async evaluate(options = {}) {
      const { data, parameters = 'common', bytesMax } = options;
      const isTrainedOn =
        !data ||
        // A folder to train on may have got new files.
        (shareFiles(data, init.trainedOn ?? init.data) && shareFiles(data, own.filesRead?.() ?? data));
      const { part = isTrainedOn ? 'held-out' : 'all' } = options;
      const settings = { ...(isTrainedOn && textSettingsOf(init)), ...textSettingsOf(options) };
      const values = parameters === 'initial' ? firstParameters(init, runModel) : copyOf(parameters);
      return inference.evaluate(values, { ...settings, data, part, bytesMax });
    },
    evaluateSets: async (sets) => inference.evaluateSets(copyOf('common'), sets),
    async scoreDeltas(deltas, blobs) {
      const { head, counters } = state();
      scores ??= new DeltaScores({ ...parts, gradients: gradientsAt(head, parts) });
      return scores.score(deltas, blobs, counters.microBatches);
    },
    generate: async (prompt, options) => inference.generate(copyOf('common'), prompt, options),
    exportOnnx: async (path, options) => inference.exportOnnx(path, copyOf('common'), options),
  };
}
