/** What a run's model is used for beside training: measuring its loss, and continuing text. */

import { EngineError, type RunConfig, unitOf } from '@murmuration/base';
import type {
  EvaluationBatch,
  EvaluationBatches,
  EvaluationRequest,
  EvaluationSet,
  Inputs,
  MeasuredModel,
  SetResult,
  SkippedSamples,
} from '@murmuration/datasets';
import { encoderOf, inputsOfSamples } from '@murmuration/datasets';
import type { ValueInfo } from '@murmuration/graph';
import { generalQuiz } from '@murmuration/recipe/ingredients';
import type { OpenedRun, OpenedTrainer, Schedule } from '@murmuration/training';
import { textContextOf } from '@murmuration/training';
import { predictAnswers, predictionOf } from './answers.ts';
import { evaluationBatchMax } from './defaults.ts';
import { createEvaluation, fixedBatch } from './evaluation.ts';
import type { Evaluation } from './evaluator.ts';
import { type ForwardPasses, joinedRows, passesInTrainer, passesOnCpu } from './forward-passes.ts';
import { createGeneration, type GenerationOptions } from './generation.ts';
import type { HeldParameters } from './held-parameters.ts';
import { divergenceOf, keptOf, type Likely, likelyIn } from './kept.ts';
import type { SampleLoss } from './local-models.ts';
import { createMeasuringPass } from './metrics/measuring-pass.ts';
import { importanceFor } from './metrics/permutation-importance.ts';
import { guessTokens } from './own-text/guesses.ts';
import type { Guess } from './own-text/recitation.ts';
import { createSetEvaluation } from './set-evaluation.ts';

/** Uses of the model that change nothing. */
export interface Inference {
  evaluate(
    parameters: HeldParameters,
    request: Omit<EvaluationRequest, 'batch' | 'isPadded' | 'onSkipped' | 'onRemarks'> & {
      readonly withImportance?: boolean | undefined;
      /** Receives a classifier's logits, batch by batch. */
      readonly onLogits?: ((logits: Float32Array) => void) | undefined;
      /** Evaluates the samples one by one. */
      readonly onLoss?: (loss: SampleLoss) => void;
    },
  ): Promise<Evaluation>;
  forward(parameters: HeldParameters, inputs: Inputs, output: string): Promise<Float32Array>;
  /** `parameters` is called only if there are passages. */
  guessWith(parameters: () => HeldParameters): Guess;
  /** `Evaluation.kept`. */
  kept(parameters: HeldParameters, base: () => Float32Array): Promise<number | undefined>;
  /** Throws `EngineError` `not-a-text-model`. */
  evaluateSets(parameters: HeldParameters, sets: readonly EvaluationSet[]): Promise<readonly SetResult[]>;
  /** Throws `EngineError` `not-a-text-model`, `bad-prompt`. */
  generate(parameters: HeldParameters, prompt: string, options: GenerationOptions): Promise<string>;
}

const shapesIn = (declared: readonly ValueInfo[], shapeOf: (value: ValueInfo) => unknown): string =>
  declared.map((value) => `${value.name} [${shapeOf(value)}]`).join(', ');

/** Passes over batches that a graph with fixed sizes does not take: the last ones. */
async function* fitting(
  batches: EvaluationBatches,
  declared: readonly ValueInfo[],
): AsyncGenerator<EvaluationBatch, void, void> {
  let fits = 0;
  let other: Inputs | undefined;
  for await (const batch of batches) {
    const misfit = declared.some(({ name, shape }) => {
      const actual = batch.inputs[name]?.shape ?? [];
      return shape?.some((size, axis) => typeof size === 'number' && size !== actual[axis]);
    });
    if (misfit) other ??= batch.inputs;
    else fits++;
    if (!misfit) yield batch;
  }
  if (fits === 0)
    throw new EngineError(
      `The samples do not match the model's inputs: expected ${shapesIn(declared, ({ shape }) => shape)}, ` +
        `got ${other ? shapesIn(declared, ({ name }) => other?.[name]?.shape ?? '') : 'none'}.`,
      { code: 'bad-samples' },
    );
}

/** Makes the programs that a use needs when it is first asked for. */
export function createInference(
  init: OpenedRun & {
    readonly run: RunConfig;
    readonly threads: number;
    readonly schedule: Schedule;
    readonly trainer?: Pick<OpenedTrainer, 'createPasses'> | undefined;
  },
): Inference {
  const { run, runModel, packed, data, schedule } = init;
  const cpu = passesOnCpu(init);
  let baseQuiz: readonly Likely[] | undefined;

  function passesOfJob(): ForwardPasses {
    const inTrainer = init.trainer?.createPasses?.();
    return inTrainer ? passesInTrainer(inTrainer, cpu, init) : cpu;
  }

  const answerWith =
    packed &&
    (<Read>(
      passes: ForwardPasses,
      parameters: HeldParameters,
      inputs: Inputs,
      read: (row: Float32Array, target: number) => Read,
    ) =>
      predictAnswers(
        (pass) => passes.predict(parameters, pass, inputs.tokens?.shape[1] ?? 0),
        inputs,
        packed,
        read,
      ));

  async function forward(parameters: HeldParameters, inputs: Inputs, output: string): Promise<Float32Array> {
    let values: readonly Float32Array[] = [];
    const slice = async (): Promise<boolean> => {
      values = await cpu.values(parameters, inputs, [output]);
      return true;
    };
    await schedule.start({ activity: 'evaluation', slice });
    return values[0] as Float32Array;
  }

  function textModelWith(passes: ForwardPasses, parameters: HeldParameters): MeasuredModel {
    const context = textContextOf(run, runModel);
    return {
      context,
      tokenizer: init.tokenizer,
      logits: (tokens) => passes.logits(parameters, tokens, context),
    };
  }

  return {
    async evaluate(parameters, { withImportance, onLoss, onLogits, ...request }) {
      const batch = fixedBatch(runModel) ?? (onLoss ? 1 : Math.min(run.batch, evaluationBatchMax));
      let skipped: SkippedSamples | undefined;
      const onSkipped = (all: SkippedSamples): void => {
        skipped = all;
      };
      let remarks: Pick<Evaluation, 'patients' | 'warnings'> = {};
      const onRemarks = (all: typeof remarks): void => {
        remarks = all;
      };
      const passes = passesOfJob();
      const measurement = createMeasuringPass(init, async (inputs, outputs) => {
        const values = await passes.values(parameters, inputs, outputs);
        if (values[1]) onLogits?.(values[1]);
        return values;
      });
      const isPadded = runModel.inputs.some(({ shape }) => shape?.some((size) => typeof size === 'number'));
      const batches = fitting(
        await data.batches({ ...request, batch, isPadded, onSkipped, onRemarks }),
        runModel.inputs,
      );
      const permutations = withImportance ? importanceFor(run.data) : undefined;
      const job = createEvaluation({
        onBatch: ({ inputs, weight }) => permutations?.add(inputs, weight),
        program: measurement,
        answer: answerWith && ((inputs) => answerWith(passes, parameters, inputs, predictionOf)),
        onLoss,
        join: packed && passes === cpu && !onLoss ? (all) => joinedRows(all, packed.ignored) : undefined,
        parameters,
        batches,
        part: request.part,
        unit: unitOf(run),
      });
      await passes.start(job).finally(() => batches.return());
      const importance = await permutations?.measure(
        async (inputs) => (await forward(parameters, inputs, 'loss'))[0] as number,
      );
      return {
        ...job.result(),
        ...measurement.metrics(),
        ...(importance && { importance }),
        ...(skipped && { skipped }),
        ...(passes.waitedMs && { waitedMs: passes.waitedMs() }),
        ...remarks,
      };
    },

    forward,

    guessWith: (parameters) => async (passages) =>
      passages.length === 0
        ? []
        : guessTokens(passages, parameters(), {
            passes: passesOfJob(),
            packed,
            context: textContextOf(run, runModel),
          }),

    async kept(parameters, base) {
      if (!packed || !answerWith) return undefined;
      const inputs = inputsOfSamples(
        generalQuiz(encoderOf({ tokenizer: init.tokenizer, context: textContextOf(run, runModel) })),
        packed.ignored,
      );
      const passes = passesOfJob();
      let kept: number | undefined;
      const slice = async (): Promise<boolean> => {
        baseQuiz ??= (await answerWith(passes, { values: base() }, inputs, likelyIn)).flat();
        const before = baseQuiz.values();
        const read = (row: Float32Array): number => divergenceOf(before.next().value as Likely, row);
        kept = keptOf(baseQuiz, (await answerWith(passes, parameters, inputs, read)).flat());
        return true;
      };
      await passes.start({ activity: 'evaluation', slice });
      return kept;
    },

    async evaluateSets(parameters, sets) {
      const passes = passesOfJob();
      const job = createSetEvaluation(textModelWith(passes, parameters), sets);
      await passes.start(job);
      return job.result();
    },

    async generate(parameters, prompt, options) {
      const job = createGeneration(textModelWith(cpu, parameters), prompt, options);
      await schedule.start(job);
      return job.result();
    },
  };
}
