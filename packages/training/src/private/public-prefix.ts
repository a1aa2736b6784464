/**
 * What the chat template puts before any prompt, such as a system prompt. Its keys and values are computed once a step, and the
 * units' passes begin after it. So no gradient flows through it, which suits a whitened A: that hardly reads these tokens.
 */
import { encoderOf, type Inputs, type InputValues, inputsOfSamples } from '@murmuration/datasets';
import { pruneModel } from '@murmuration/graph';
import { generalQuiz } from '@murmuration/recipe/ingredients';
import type { Tokenizer } from '@murmuration/tokenizer';
import { createIntegerWeights } from '../graph/integer-weights.ts';
import { type PackedModel, packedModelOf } from '../graph/packed-model.ts';
import { loadPackedSession, type PackedTrainingInit } from '../graph/packed-program.ts';
import { type Pass, passesOf, type Sequence, sequencesIn, sharedLength } from '../graph/passes.ts';
import { hasFrozenA } from '../graph/recipe-facts.ts';
import { tensorsOf } from '../graph/training-graph.ts';

export interface PublicPrefix {
  /** The model that reads `passOf`. */
  readonly packed: PackedModel;
  /** Computes the prefix with the present parameters. */
  refresh(): Promise<void>;
  /** 0 unless the sequence begins with all of it, and has its targets after it. */
  lengthIn(sequence: Sequence): number;
  passOf(sequence: Sequence): Inputs;
}

function prefixOf(tokenizer: Tokenizer, context: number, ignored: number): Sequence | undefined {
  const samples = generalQuiz(encoderOf({ tokenizer, context }));
  const [first, ...others] = sequencesIn(inputsOfSamples(samples, ignored), ignored);
  const tokens = first?.tokens.subarray(0, Math.min(...others.map((other) => sharedLength(first, other))));
  return tokens?.length ? { row: 0, tokens, targets: tokens, counted: tokens.length } : undefined;
}

const positionsFrom = (start: number, length: number): InputValues => ({
  type: 'int64',
  shape: [length],
  data: BigInt64Array.from({ length }, (_, at) => BigInt(start + at)),
});

/** Absent unless A is frozen, the template has a prefix, and all layers attend. */
export async function loadPublicPrefix(
  init: PackedTrainingInit & { readonly tokenizer?: Tokenizer },
): Promise<PublicPrefix | undefined> {
  const { runModel, tokenizer, parameters, sizes } = init;
  const { ignored } = init.packed;
  const [, context = 1] = sizes.shapes.tokens ?? [];
  const prefix = hasFrozenA(runModel.model) && tokenizer && prefixOf(tokenizer, context, ignored);
  const packed = prefix && packedModelOf(runModel, context, true);
  if (!prefix || !packed) return undefined;
  const states = packed.model.graph.inputs.filter(({ name }) => name.startsWith('prefix.'));
  const statesOf = (length: number): Inputs => ({
    prefix_positions: positionsFrom(0, length),
    ...Object.fromEntries(
      states.map(({ name, shape: [, heads, , width] = [] }) => [
        name,
        {
          type: 'float32',
          shape: [1, heads, length, width],
          data: new Float32Array(Number(heads) * length * Number(width)),
        },
      ]),
    ),
  });
  const [none, whole] = [statesOf(0), statesOf(prefix.counted)];
  const next = Object.fromEntries(states.map(({ name }) => [`${name}:next`, whole[name] as InputValues]));
  const run = await loadPackedSession(
    pruneModel(packed.model, Object.keys(next)),
    init,
    createIntegerWeights(init),
  );

  const lengthIn = (sequence: Sequence): number => {
    const isUnlearned = sequence.targets
      .subarray(0, prefix.counted)
      .every((each) => each === BigInt(ignored));
    return isUnlearned && sharedLength(prefix, sequence) === prefix.counted ? prefix.counted : 0;
  };

  function passOf(sequence: Sequence): Inputs {
    const start = lengthIn(sequence);
    const [tokens, targets] = [sequence.tokens.subarray(start), sequence.targets.subarray(start)];
    const [pass] = passesOf([{ ...sequence, tokens, targets }], ignored, context);
    return {
      ...(pass as Pass).inputs,
      ...(start > 0 ? whole : none),
      positions: positionsFrom(start, tokens.length),
    };
  }

  return { packed, lengthIn, passOf, refresh: () => run(parameters, passOf(prefix), tensorsOf(next)) };
}
