/** What a language model would answer, from one forward pass over the right answers instead of generating. */
import type { Inputs } from '@murmuration/datasets';
import { type Predict, passesOf, sequencesIn } from '@murmuration/training';

/** Of one token of an answer. */
interface Prediction {
  readonly loss: number;
  readonly isRight: boolean;
}

export type Answers = readonly (readonly Prediction[])[];

/** The smallest float32 above zero. */
const probabilityMin = 2 ** -149;

/** The first of the largest, as NumPy's. */
export function argmax(values: Float32Array): number {
  let best = 0;
  for (let index = 1; index < values.length; index++)
    if ((values[index] as number) > (values[best] as number)) best = index;
  return best;
}

export function predictionOf(row: Float32Array, target: number): Prediction {
  const loss = -Math.log(Math.max(probabilityMin, row[target] as number));
  return { loss, isRight: argmax(row) === target };
}

/** What `read` makes of each token's probabilities, for each row of `inputs`, in an order that depends only on them. */
export async function predictAnswers<Read>(
  predict: (pass: Parameters<Predict>[1]) => Promise<Float32Array>,
  inputs: Inputs,
  { ignored, tokensMax }: { readonly ignored: number; readonly tokensMax: number },
  read: (row: Float32Array, target: number) => Read,
): Promise<readonly (readonly Read[])[]> {
  const answers: Read[][] = [];
  for (const pass of passesOf(sequencesIn(inputs, ignored), ignored, tokensMax)) {
    const rows = await predict(pass);
    const width = rows.length / pass.counted;
    const all = Array.from(pass.inputs.targets?.data as BigInt64Array, (target, at) =>
      read(rows.subarray(at * width, (at + 1) * width), Number(target)),
    );
    answers.push(...pass.sequences.map(({ counted }) => all.splice(0, counted)));
  }
  return answers;
}

export const recallOf = (answers: Answers): number =>
  answers.filter((answer) => answer.every(({ isRight }) => isRight)).length / answers.length;
