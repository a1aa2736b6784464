/** What the model has gained on a peer's text, and what it recites of it. Both are for the owner alone. */
import type { TextSettings } from '@murmuration/base';
import type { MeasuredPart, TextExamples } from '@murmuration/datasets';
import type { Checkpoint } from '@murmuration/models';
import type { OpenedRun, TrainingInit } from '@murmuration/training';
import {
  checkpointAt,
  createRememberingModel,
  createWriter,
  type RememberingModel,
  storageWithin,
} from '@murmuration/training';
import { reciting } from '../defaults.ts';
import type { HeldParameters } from '../held-parameters.ts';
import type { Inference } from '../inference.ts';
import { exchangesOf, type GeneratedAnswers, scoreAnswers } from './generated-answers.ts';
import { passagesOf } from './passages.ts';
import { measureRecitation, type Recitation } from './recitation.ts';

/** As for `Evaluator.evaluate`. */
export interface ChosenText extends TextSettings {
  readonly data?: readonly string[];
  readonly part?: MeasuredPart;
}

/** Of the certified parameters, by default. */
export interface OwnText {
  /** `undefined` for text that the peer does not train on. */
  evaluateRecitation(
    options: ChosenText & {
      readonly examples?: number;
      readonly isBrief?: boolean;
      readonly parameters?: 'common' | 'local';
      /** Adds what interpolation withholds: whoever has the deltas can extrapolate them as far. */
      readonly withWithheld?: boolean;
    },
  ): Promise<Recitation | undefined>;
  /** Loads a second copy of the model. `undefined` without conversations, or if the copy exceeds the memory or `weightBytesMax`. */
  evaluateAnswers(
    options: ChosenText & {
      readonly examples: number;
      readonly tokensMax?: number;
      readonly weightBytesMax?: number;
    },
  ): Promise<GeneratedAnswers | undefined>;
}

interface OwnTextComponents extends Pick<Inference, 'guessWith'> {
  examples(text: ChosenText): Promise<TextExamples> | undefined;
  initial(): Float32Array;
  using<Result>(
    parameters: 'common' | 'local',
    use: (parameters: HeldParameters) => Promise<Result>,
    withWithheld?: boolean,
  ): Promise<Result>;
}

export function ownText(
  opened: OpenedRun & { readonly init: TrainingInit },
  { examples: examplesOf, initial, using, guessWith }: OwnTextComponents,
): OwnText {
  const { tokenizer, init } = opened;
  return {
    evaluateRecitation: ({
      examples: least = reciting.passagesMin,
      isBrief = false,
      parameters = 'common',
      withWithheld,
      ...text
    }) => {
      async function measure(held: HeldParameters): Promise<Recitation | undefined> {
        const examples = await examplesOf(text);
        if (!examples?.trained.length) return undefined;
        const passages = passagesOf(examples, tokenizer, Math.max(least, reciting.passagesMax));
        const models = { tuned: guessWith(() => held), base: guessWith(() => ({ values: initial() })) };
        return measureRecitation(passages, models, { least, isBrief });
      }
      return using(parameters, measure, withWithheld);
    },

    evaluateAnswers: ({ examples, tokensMax, weightBytesMax, ...text }) =>
      using('common', async (held) => {
        const exchanges = exchangesOf((await examplesOf(text))?.conversations ?? [], examples, tokensMax);
        const shape = exchanges.length > 0 && checkpointAt(opened, held.values);
        const storage = shape && storageWithin(shape, init, weightBytesMax);
        if (!storage) return undefined;
        let model: RememberingModel | undefined;
        const scoresAt = async (parameters: Float32Array): ReturnType<typeof scoreAnswers> => {
          const checkpoint = checkpointAt(opened, parameters) as Checkpoint;
          if (model && checkpoint.adapters) model.adapt(checkpoint);
          else {
            await model?.close();
            model = undefined;
            model = await createRememberingModel(checkpoint, storage);
          }
          return scoreAnswers(createWriter(model, tokenizer), tokenizer, exchanges);
        };
        try {
          // Generation runs outside the schedule, where θ may change.
          const scores = await scoresAt(held.values.slice());
          return { examples: exchanges.length, ...scores, before: await scoresAt(initial()) };
        } finally {
          await model?.close();
        }
      }),
  };
}
