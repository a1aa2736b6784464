import { EngineError } from '@murmuration/base';
import type { TokenStream } from '@murmuration/recipe/ingredients';
import type { Units } from '../../corpus/choose-units.ts';
import { fittingLength, lastAtMost } from '../../sampling/sample-plan.ts';
import { writeRows } from '../../sampling/sampler.ts';
import { fillerTarget, type UnitData } from '../unit-samples.ts';

/**
 * Where a window begins that predicts `context` of so many tokens. Each token has the same chance to be in it, but for
 * those near an end, which have up to twice as much: there a window is moved until it is full.
 */
function randomStart(predictable: number, context: number, random: () => number): number {
  const place = Math.floor(random() * (predictable + context - 1)) - (context - 1);
  return Math.max(0, Math.min(place, predictable - context));
}

/** A conversation, or plain text between two. */
interface Stretch {
  readonly start: number;
  readonly length: number;
  readonly isConversation: boolean;
}

/** Cuts the range of a unit at its conversations. */
function createStretches(stream: TokenStream): (start: number, end: number) => Stretch[] {
  const [starts, ends]: [number[], number[]] = [[], []];
  for (const { start, length } of stream.spans?.() ?? []) {
    starts.push(start);
    ends.push(start + length);
  }
  return (start, end) => {
    const stretches: Stretch[] = [];
    let next = lastAtMost(starts, start);
    if ((starts[next] ?? start) < start) next++;
    for (let at = start; at < end;) {
      const isConversation = starts[next] === at;
      const to = isConversation ? (ends[next++] as number) : Math.min(end, starts[next] ?? end);
      stretches.push({ start: at, length: to - at, isConversation });
      at = to;
    }
    return stretches;
  };
}

/**
 * Samples within one unit: one of its conversations, or a window of `context` tokens of its text. What a short one
 * leaves of a row predicts nothing.
 */
export function textUnits(
  stream: TokenStream,
  { marks, contents, aliases, begins }: Units,
  { context, ignored = fillerTarget }: { readonly context: number; readonly ignored: number | undefined },
): UnitData {
  const spare = new BigInt64Array(context);
  const stretchesOf = createStretches(stream);

  function sampleOf(stretch: Stretch, random: () => number): Uint32Array {
    const { start, length, isConversation } = stretch;
    const sample = new Uint32Array(
      isConversation ? fittingLength(stream, stretch, context) : Math.min(context + 1, length),
    );
    stream.read(isConversation ? start : start + randomStart(length - 1, context, random), sample);
    return sample;
  }

  return {
    count: marks.length,
    marks,
    contents,
    aliases,
    fill(unit, inputs, place, random) {
      const stretches = stretchesOf(begins[unit] as number, begins[unit + 1] as number);
      const [tokens, targets] = [inputs.tokens, inputs.targets].map((input) =>
        input ? input.data.subarray(place * context, (place + 1) * context) : spare,
      ) as [BigInt64Array, BigInt64Array];
      while (stretches.length > 0) {
        const chosen = stretches.length > 1 ? Math.floor(random() * stretches.length) : 0;
        const sample = sampleOf(stretches.splice(chosen, 1)[0] as Stretch, random);
        if (writeRows([sample], { tokens, targets, columns: context, ignored }) > 0) return;
      }
      throw new EngineError(
        `A privacy unit has no conversation whose first answer fits the context of ${context} tokens. Shorten them.`,
        {
          code: 'bad-samples',
          unit,
        },
      );
    },
  };
}
