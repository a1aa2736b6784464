import { inputsOfSamples } from '@murmuration/datasets';
import { type OpenedRun, passesOf, sequencesIn } from '@murmuration/training';
import { predictionOf } from '../answers.ts';
import type { ForwardPasses } from '../forward-passes.ts';
import type { HeldParameters } from '../held-parameters.ts';
import type { Guess } from './recitation.ts';

/** One forward pass per slice of the schedule. */
export async function guessTokens(
  passages: Parameters<Guess>[0],
  parameters: HeldParameters,
  {
    passes,
    packed,
    context,
  }: Pick<OpenedRun, 'packed'> & { readonly passes: ForwardPasses; readonly context: number },
): ReturnType<Guess> {
  const { ignored, tokensMax } = packed ?? { ignored: -1, tokensMax: 1 };
  const sequences = sequencesIn(
    inputsOfSamples(
      passages.map(({ tokens }) => tokens),
      ignored,
    ),
    ignored,
  );
  const waiting = passesOf(sequences, ignored, tokensMax);
  const right: boolean[][] = [];
  async function slice(): Promise<boolean> {
    const next = waiting.next();
    if (next.done) return true;
    const pass = next.value;
    const { tokens, targets, predicting } = pass.inputs;
    const rows = packed
      ? await passes.predict(parameters, pass, context)
      : await passes.logits(parameters, tokens?.data as BigInt64Array, context);
    const width = rows.length / (packed ? pass.counted : pass.tokens);
    const all = Array.from(targets?.data as BigInt64Array, (target, at) => {
      const row = packed ? at : Number(predicting?.data[at]);
      return predictionOf(rows.subarray(row * width, (row + 1) * width), Number(target)).isRight;
    });
    for (const sequence of pass.sequences)
      right[sequences.indexOf(sequence)] = all.splice(0, sequence.counted);
    return false;
  }
  await passes.start({ activity: 'evaluation', slice });
  return right;
}
