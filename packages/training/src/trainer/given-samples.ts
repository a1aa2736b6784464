import { createInput, type Inputs, type InputValues, type SampleSource } from '@murmuration/datasets';
import { type SamplesPlace, writeArrays } from '@murmuration/trainer';
import { givenBytesMax } from '../defaults.ts';
import { sequencesIn } from '../graph/passes.ts';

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
}

/** The part of some inputs with this micro-batch, where it lies. */
const partOf = (all: Inputs, one: Inputs, index: number): Inputs =>
  Object.fromEntries(
    Object.entries(one).map(([name, { type, shape, data }]) => {
      const values = (all[name] as InputValues).data;
      return [name, { type, shape, data: values.subarray(index * data.length, (index + 1) * data.length) }];
    }),
  );

/** A shape begins with the steps, the micro-batches of a step and the samples of a micro-batch. */
export function writeSamples(
  file: string,
  inputs: Inputs,
  shapeOf: (name: string) => readonly number[],
): SamplesPlace {
  let offset = 0;
  const places = Object.entries(inputs).map(([name, { type, data }]) => {
    const place = { name, type, shape: shapeOf(name), offset };
    offset += data.byteLength;
    return place;
  });
  writeArrays(
    file,
    Object.values(inputs).map(({ data }) => data),
    'w',
  );
  return { file, inputs: places };
}

const sumOf = (values: readonly number[]): number => values.reduce((sum, value) => sum + value, 0);

export function createGivenSamples({
  file,
  inputs: one,
  accumulate,
  ignored,
}: GivenSamplesInit): GivenSamples {
  const stepBytes = accumulate * Object.values(one).reduce((sum, { data }) => sum + data.byteLength, 0);

  const write = (inputs: Inputs, steps: number, parts: number): SamplesPlace =>
    writeSamples(file, inputs, (name) => [steps, parts, ...(one[name] as InputValues).shape]);

  let given: Inputs[] = [];
  let unused: Inputs[] = [];
  /** The tokens of each given micro-batch, where samples have padding. */
  let lengths: readonly number[] | undefined;

  return {
    stepsMax: Math.max(1, Math.floor(givenBytesMax / stepBytes)),
    async give(source, steps) {
      const all = Object.fromEntries(
        Object.entries(one).map(
          ([
            name,
            {
              type,
              shape: [batch = 1, ...sample],
            },
          ]) => [name, createInput(type, [steps * accumulate * batch, ...sample])],
        ),
      );
      given = Array.from({ length: steps * accumulate }, (_, index) => partOf(all, one, index));
      for (const part of given) {
        const earlier = unused.shift();
        if (!earlier) await source.fill(part);
        else for (const [name, { data }] of Object.entries(part)) data.set(earlier[name]?.data as never);
      }
      if (ignored !== undefined)
        lengths = given.map((part) => sumOf(sequencesIn(part, ignored).map(({ tokens }) => tokens.length)));
      return write(all, steps, accumulate);
    },
    unpadded(report) {
      const { steps, tokens, skipped = 0 } = report;
      if (!lengths) return report;
      // A report does not name the steps that were skipped.
      const all = sumOf(lengths.slice(0, (steps + skipped) * accumulate));
      return { ...report, tokens: Math.min(tokens, Math.round((all * steps) / (steps + skipped || 1))) };
    },
    use(steps) {
      unused = [...given.slice(steps * accumulate), ...unused];
      given = [];
      lengths = undefined;
    },
    giveThese: (inputs) => write(inputs, 1, 1),
  };
}
