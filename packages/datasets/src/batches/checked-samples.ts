import { EngineError } from '@murmuration/base';
import { unlearned } from '@murmuration/recipe/ingredients';
import { badBatchesMax } from '../defaults.ts';
import type { Inputs, InputValues } from './inputs.ts';
import type { EvaluationBatch, EvaluationBatches, RunData, SampleSource, SkippedSamples } from './samples.ts';
import type { UnitData } from './unit-samples.ts';
import type { ValueRules } from './value-rules.ts';

/** What is wrong with some samples, or with the one in a place of theirs. */
function problemOf(inputs: Inputs, rules: ValueRules, place?: number): EngineError | undefined {
  for (const [input, { data, shape }] of Object.entries(inputs)) {
    const rule = rules.get(input);
    const size = data.length / (shape[0] as number);
    const [start, end] = place === undefined ? [0, data.length] : [place * size, (place + 1) * size];
    const wrong = rule?.firstWrong(data, start, end) ?? -1;
    if (rule && wrong >= 0)
      return new EngineError(`samples for ${input}: expected ${rule.expected}, got ${data[wrong]}`, {
        code: 'bad-samples',
        input,
      });
  }
  return undefined;
}

const rowOf = (tokens: Uint32Array): InputValues => ({
  type: 'int32',
  shape: [1, tokens.length],
  data: Int32Array.from(tokens, (token) => token % unlearned),
});

function problemOfSequences(sequences: readonly Uint32Array[], rules: ValueRules): EngineError | undefined {
  for (const sequence of sequences) {
    const targets = sequence.subarray(1).filter((token) => token < unlearned);
    const problem = problemOf({ tokens: rowOf(sequence.subarray(0, -1)), targets: rowOf(targets) }, rules);
    if (problem) return problem;
  }
  return undefined;
}

function checkedSource(
  source: SampleSource,
  rules: ValueRules,
  onSkipped?: (skipped: SkippedSamples) => void,
): SampleSource {
  let count = 0;
  const skip = (problem: EngineError, tries: number, before: number): void => {
    if (tries >= badBatchesMax) throw problem;
    count += source.position - before;
    onSkipped?.({ count, first: problem.message });
  };
  const next = source.sequences?.bind(source);
  return {
    get position() {
      return source.position;
    },
    grader: () => source.grader?.(),
    async fill(inputs) {
      for (let tries = 0; ; tries++) {
        const before = source.position;
        await source.fill(inputs);
        const problem = problemOf(inputs, rules);
        if (!problem) return;
        skip(problem, tries, before);
      }
    },
    ...(next && {
      sequences() {
        for (let tries = 0; ; tries++) {
          const before = source.position;
          const sequences = next();
          const problem = problemOfSequences(sequences, rules);
          if (!problem) return sequences;
          skip(problem, tries, before);
        }
      },
    }),
  };
}

async function* checkedBatches(
  batches: EvaluationBatches,
  rules: ValueRules,
): AsyncGenerator<EvaluationBatch> {
  for await (const batch of batches) {
    const problem = problemOf(batch.inputs, rules);
    if (problem) throw problem;
    yield batch;
  }
}

function unitsOf(data: RunData, rules: ValueRules): Pick<RunData, 'units'> {
  const units = data.units?.();
  if (!units) return {};
  const checked: UnitData = {
    ...units,
    async fill(unit, inputs, place, random) {
      await units.fill(unit, inputs, place, random);
      const problem = problemOf(inputs, rules, place);
      if (problem) throw problem;
    },
  };
  return { units: () => checked };
}

/**
 * The same samples, each checked on its way into the graph. A batch to train on that breaks the rules is left out, and
 * `onSkipped` hears of it; where nothing else comes, and in an evaluation, that throws `EngineError` `bad-samples`.
 */
export const withCheckedSamples = (
  data: RunData,
  rules: ValueRules,
  onSkipped?: (skipped: SkippedSamples) => void,
): RunData => ({
  ...data,
  source: (order) => checkedSource(data.source(order), rules, onSkipped),
  ...unitsOf(data, rules),
  batches: async (request) => checkedBatches(await data.batches(request), rules),
});
