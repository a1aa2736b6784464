import { rmSync } from 'node:fs';
import {
  type Grade,
  type Inputs,
  type InputValues,
  inputsLike,
  type SampleSource,
} from '@murmuration/datasets';
import type { Recipe } from '@murmuration/recipe';
import { readArray, type SamplesPlace, writeArrays } from '@murmuration/trainer';
import { givenBytesMax } from '../defaults.ts';
import { sequencesIn, tokensIn } from '../graph/passes.ts';
import { paddedWeightsOf } from '../graph/token-weights.ts';

interface Counts {
  readonly steps: number;
  readonly tokens: number;
  readonly skipped?: number;
}

/** Writes samples for trainers that do not read the data themselves. */
export interface GivenSamples {
  /** So many steps have room in one file. */
  readonly stepsMax: number;
  /** The next ones of a source, for so many steps. */
  give(source: SampleSource, steps: number): Promise<SamplesPlace>;
  /** What a trainer reports of them, without the padding that it may have counted. */
  unpadded<Report extends Counts>(report: Report): Report;
  /** With adaptive sampling: the file in which a trainer scores a step. */
  readonly scores: string | undefined;
  /** Passes those scores to the source. Throws `TrainerError` `disk`. */
  grade(): void;
  /** The trainer has taken so many steps of them. The others are given again. */
  use(steps: number): void;
  /** One micro-batch. */
  giveThese(inputs: Inputs): SamplesPlace;
}

interface GivenSamplesInit {
  readonly file: string;
  /** One micro-batch: its shapes count. */
  readonly inputs: Inputs;
  /** Micro-batches of a step. */
  readonly accumulate: number;
  /** The target of padding, in a run on text that has one. */
  readonly ignored?: number | undefined;
  /** Present if samples have token weights. */
  readonly recipe?: Recipe | undefined;
}

/** Writes micro-batches of one shape, as so many steps. */
export function writeSamples(file: string, parts: readonly Inputs[], steps = 1): SamplesPlace {
  let offset = 0;
  const inputs = Object.entries(parts[0] ?? {}).map(([name, { type, shape, data }]) => {
    const place = { name, type, shape: [steps, parts.length / steps, ...shape], offset };
    offset += parts.length * data.byteLength;
    return place;
  });
  const arrays = inputs.flatMap(({ name }) => parts.map((part) => (part[name] as InputValues).data));
  writeArrays(file, arrays, 'w');
  return { file, inputs };
}

export function createGivenSamples(init: GivenSamplesInit): GivenSamples {
  const { file, inputs: one, accumulate, ignored, recipe } = init;
  const scores = `${file}-scores`;
  const grades = new WeakMap<Inputs, Grade | undefined>();
  const weighted = (part: Inputs): Inputs =>
    recipe ? { ...part, weights: paddedWeightsOf(part, ignored ?? -1, recipe) } : part;
  const stepBytes =
    accumulate * Object.values(weighted(one)).reduce((sum, { data }) => sum + data.byteLength, 0);
  let given: Inputs[] = [];
  let unused: Inputs[] = [];
  /** The tokens of each given micro-batch, where samples have padding. */
  let lengths: readonly number[] | undefined;

  /** The weights are listed apart, since a trainer may feed all `inputs` to its model. */
  function write(parts: readonly Inputs[], steps: number): SamplesPlace {
    const place = writeSamples(file, parts.map(weighted), steps);
    const weights = recipe && place.inputs.at(-1);
    return weights ? { file, inputs: place.inputs.slice(0, -1), weights } : place;
  }

  return {
    scores: recipe?.loss.adaptiveSampling ? scores : undefined,
    stepsMax: Math.max(1, Math.floor(givenBytesMax / stepBytes)),
    async give(source, steps) {
      given = unused.splice(0, steps * accumulate);
      while (given.length < steps * accumulate) {
        const inputs = inputsLike(one);
        await source.fill(inputs);
        grades.set(inputs, source.grader?.());
        given.push(inputs);
      }
      if (ignored !== undefined) lengths = given.map((part) => tokensIn(sequencesIn(part, ignored)));
      return write(given, steps);
    },
    unpadded(report) {
      const { steps, tokens, skipped = 0 } = report;
      if (!lengths) return report;
      // A report does not name the steps that were skipped.
      const all = lengths.slice(0, (steps + skipped) * accumulate).reduce((sum, each) => sum + each, 0);
      return { ...report, tokens: Math.min(tokens, Math.round((all * steps) / (steps + skipped || 1))) };
    },
    grade() {
      let start = 0;
      for (const part of given) {
        const rows = new Array<Float32Array | undefined>(part.tokens?.shape[0] ?? 0).fill(undefined);
        for (const { row, counted } of sequencesIn(part, ignored ?? -1)) {
          rows[row] = new Float32Array(counted);
          readArray(scores, rows[row], start);
          start += rows[row].byteLength;
        }
        grades.get(part)?.(rows);
      }
      rmSync(scores, { force: true });
    },
    use(steps) {
      unused = [...given.slice(steps * accumulate), ...unused];
      given = [];
      lengths = undefined;
    },
    giveThese: (inputs) => write([inputs], 1),
  };
}
