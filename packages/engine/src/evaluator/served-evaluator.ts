import { EngineError, peerSeedsOf, replacingFields, textSettingsOf } from '@murmuration/base';
import { type EvaluationRequest, shareFiles } from '@murmuration/datasets';
import { copyVector, currentLocal, type Head, nameOfVector, valuesIn } from '@murmuration/delta';
import { nameVector, saveVector } from '@murmuration/system';
import {
  certifiesStatistics,
  firstParameters,
  type OpenedRun,
  type RunModel,
  type TrainerParts,
  type TrainingInit,
  type TrainingState,
} from '@murmuration/training';
import { compareWithWords } from './bag-of-words/bag-of-words.ts';
import { DeltaScores } from './delta-scores.ts';
import type { Evaluator } from './evaluator.ts';
import type { GenerationOptions } from './generation.ts';
import { gradientsOfLearner, gradientsOfTrainer, type HeldOutGradients } from './held-out-gradient.ts';
import { CopyOnWrite, type HeldParameters } from './held-parameters.ts';
import { createInference } from './inference.ts';
import type { LocalModels, SampleLoss } from './local-models.ts';
import { type ChosenText, type OwnText, ownText } from './own-text/own-text.ts';
import { type SiteAnswers, siteAnswers } from './sites/site-answers.ts';
import { type ExportOptions, writeExportedModel } from './write-exported-model.ts';

export interface EvaluatorParts
  extends OpenedRun,
    Pick<TrainerParts, 'learner' | 'trainer' | 'protection' | 'reader' | 'schedule'> {
  readonly init: TrainingInit;
}

interface ServedEvaluator extends Evaluator, SiteAnswers, OwnText, LocalModels {
  generate(prompt: string, options: GenerationOptions): Promise<string>;
  exportOnnx(path: string, options?: ExportOptions): Promise<void>;
  /** Must be called before θ changes. */
  beforeWrite(): void;
}

function gradientsAt(
  head: Head,
  { learner, trainer, protection }: EvaluatorParts,
): HeldOutGradients | undefined {
  // Scores measured on private data would leak it.
  if (protection) return undefined;
  const { parameters, local } = head;
  if (trainer?.canGiveGradients) return gradientsOfTrainer(trainer, { parameters });
  if (!(parameters instanceof Float32Array && local instanceof Float32Array)) return undefined;
  return (
    learner?.gradient &&
    gradientsOfLearner({ inputs: learner.inputs, gradient: learner.gradient }, { parameters, local })
  );
}

/** `Evaluator` in the engine's process, with the other calls that only read the model. */
export function serveEvaluator(
  parts: EvaluatorParts,
  state: () => Pick<TrainingState, 'head' | 'counters' | 'withheld'> & {
    readonly trainer?: { readonly position: number };
  },
): ServedEvaluator {
  const { init, runModel, data: own } = parts;
  const inference = createInference({ ...parts, run: init.run, threads: init.threads });
  let scores: DeltaScores | undefined;

  const theta = new CopyOnWrite();

  /**
   * Where the run does not certify running statistics, the model is used with this engine's own. With differential privacy
   * they are those of θ, also where an earlier version has collected others. A local part is always the engine's own.
   */
  function ownRanges(): RunModel['kept'] {
    const hasOwnStatistics = !certifiesStatistics(init.run) && !state().counters.isProtected && !init.privacy;
    return init.run.delta.localFrom || hasOwnStatistics ? runModel.kept : [];
  }

  function copyOf(which: 'common' | 'local'): Float32Array {
    const { head } = state();
    const { runner, parameters } = head;
    const copy = new Float32Array(parameters.length);
    copyVector(runner, (which === 'local' && currentLocal(head)) || parameters, copy);
    const local = ownRanges().length > 0 && currentLocal(head);
    if (local) for (const range of ownRanges()) copy.set(valuesIn(runner, local, range), range.start);
    return copy;
  }

  /** A copy of θ would be the peak of the engine's memory, so it is read in place where that is possible. */
  function using<Result>(
    which: 'common' | 'local' | 'initial',
    use: (parameters: HeldParameters) => Promise<Result>,
    withWithheld = false,
  ): Promise<Result> {
    const { head, withheld } = state();
    const { parameters, position } = head;
    if (withWithheld && withheld && which !== 'initial')
      return use({ values: copyOf(which).map((value, at) => value + (withheld[at] as number)) });
    const isTheta = which === 'common' || (which === 'initial' && position.height === 0);
    if (isTheta && parameters instanceof Float32Array && ownRanges().length === 0)
      return theta.hold(parameters, use);
    return use({ values: which === 'initial' ? firstParameters(init, runModel) : copyOf(which) });
  }

  const keptBy = (held: HeldParameters): Promise<number | undefined> =>
    inference.kept(held, () => firstParameters(init, runModel));

  function requestOf(options: ChosenText): Omit<EvaluationRequest, 'batch' | 'bytesMax'> {
    const { data } = options;
    const isTrainedOn =
      !data ||
      // A folder to train on may have got new files.
      (shareFiles(data, init.trainedOn ?? init.data) && shareFiles(data, own.filesRead?.() ?? data));
    const { part = isTrainedOn ? 'held-out' : 'all' } = options;
    const settings = textSettingsOf({
      ...(isTrainedOn && init),
      ...textSettingsOf(options),
      ...replacingFields(options),
    });
    return { ...settings, data, part };
  }

  return {
    ...ownText(parts, {
      examples: (text) =>
        own.examples?.(
          { ...requestOf(text), batch: 1, bytesMax: undefined },
          { seed: peerSeedsOf(init).samples, position: state().trainer?.position ?? 0 },
        ),
      initial: () => firstParameters(init, runModel),
      using,
      guessWith: inference.guessWith,
    }),
    ...siteAnswers(init.run, parts, {
      name: () => nameOfVector(state().head.runner, state().head.parameters).cid,
      copy: () => copyOf('common'),
    }),
    async evaluate(options = {}) {
      const { parameters = 'common', bytesMax, withImportance } = options;
      const request = { ...requestOf(options), bytesMax };
      const isOnTrainingRows =
        request.part === 'all' && shareFiles(request.data ?? init.data, init.trainedOn ?? init.data);
      const words =
        options.withBagOfWords && !isOnTrainingRows
          ? await compareWithWords(parts, request).catch((error: unknown) => {
              // The training files may be gone.
              if (!(error instanceof EngineError)) throw error;
            })
          : undefined;
      return using(parameters, async (held) => {
        const evaluation = await inference.evaluate(held, {
          ...request,
          withImportance,
          onLogits: words?.add,
        });
        const bagOfWords = words?.result();
        const kept = options.withKept ? await keptBy(held) : undefined;
        return { ...evaluation, ...(kept !== undefined && { kept }), ...(bagOfWords && { bagOfWords }) };
      });
    },
    async evaluateSamples(parameters, { bytesMax, ...text }) {
      const losses: SampleLoss[] = [];
      const request = { ...requestOf(text), bytesMax };
      await using(parameters, (held) =>
        inference.evaluate(held, { ...request, onLoss: (loss) => losses.push(loss) }),
      );
      return losses;
    },
    saveParameters: (path, parameters) =>
      using(parameters, async ({ values }) => {
        saveVector(path, values);
        return nameVector(values).cid;
      }),
    evaluateKept: async () => using('common', keptBy),
    evaluateSets: async (sets) => using('common', (held) => inference.evaluateSets(held, sets)),
    forward: async (inputs, output) => using('common', (held) => inference.forward(held, inputs, output)),
    async scoreDeltas(deltas, blobs) {
      const { head, counters } = state();
      scores ??= new DeltaScores({ ...parts, gradients: gradientsAt(head, parts) });
      return scores.score(deltas, blobs, counters.microBatches);
    },
    generate: async (prompt, options) => using('common', (held) => inference.generate(held, prompt, options)),
    beforeWrite: () => theta.beforeWrite(),
    exportOnnx: async (path, options) => writeExportedModel(path, copyOf('common'), parts, options),
  };
}
