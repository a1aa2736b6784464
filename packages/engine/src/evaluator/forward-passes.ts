/** The forward passes of evaluations: in a trainer that offers them, else on the engine's CPU. */
import { assert } from '@murmuration/base';
import type { Inputs, InputValues } from '@murmuration/datasets';
import {
  createForwardPass,
  createPackedLoss,
  createPredictor,
  type Job,
  type OpenedRun,
  type OpenedTrainer,
  type Predict,
  type Schedule,
  sequencesIn,
} from '@murmuration/training';
import { paddedWidthMin } from './defaults.ts';
import type { HeldParameters } from './held-parameters.ts';

type Outputs = Promise<readonly Float32Array[]>;

/** For the slices of one job, which `start` must run. */
export interface ForwardPasses {
  start(job: Job): Promise<void>;
  waitedMs?(): number;
  values(parameters: HeldParameters, inputs: Inputs, outputs: readonly string[]): Outputs;
  logits(parameters: HeldParameters, tokens: BigInt64Array, context: number): Promise<Float32Array>;
  /** As `Predict`, for a run with sequence packing. */
  predict(parameters: HeldParameters, pass: Parameters<Predict>[1], context: number): Promise<Float32Array>;
}

/** Loads each part of the graph when it is first needed. */
export function passesOnCpu(
  init: OpenedRun & { readonly threads: number; readonly schedule: Schedule },
): ForwardPasses {
  const { packed } = init;
  const loaded = new Map<string, ReturnType<typeof createForwardPass>>();
  let predictor: Promise<Predict> | undefined;

  async function load(outputs: readonly string[]): ReturnType<typeof createForwardPass> {
    if (!packed || outputs.join() !== 'loss') return createForwardPass(init, outputs);
    const program = await createPackedLoss({ ...init, packed });
    return async (parameters, inputs) => [await program.run(parameters, inputs)];
  }

  const values: ForwardPasses['values'] = async (parameters, inputs, outputs) => {
    const pass = loaded.getOrInsertComputed(outputs.join(), () => load(outputs));
    return (await pass)(parameters.values, inputs);
  };

  return {
    start: (job) => init.schedule.start(job),
    values,
    logits: async (parameters, tokens) =>
      (await values(parameters, { tokens: padded([tokens], tokens.length) }, ['logits']))[0] as Float32Array,
    async predict(parameters, pass) {
      assert(packed, 'the run has sequence packing');
      predictor ??= createPredictor(packed, init);
      return (await predictor)(parameters.values, pass);
    },
  };
}

function padded(rows: readonly BigInt64Array[], width: number, padding = 0): InputValues {
  const data = new BigInt64Array(rows.length * width).fill(BigInt(padding));
  for (const [index, row] of rows.entries()) data.set(row, index * width);
  return { type: 'int64', shape: [rows.length, width], data };
}

/** A trainer builds a program for each shape, so sequences get one of few widths. */
const widthFor = (length: number, widthMax: number): number =>
  Math.max(length, Math.min(widthMax, Math.max(paddedWidthMin, 2 ** Math.ceil(Math.log2(length)))));

function trimmed(inputs: Inputs, ignored: number): Inputs {
  const sequences = sequencesIn(inputs, ignored);
  if (sequences.length === 0) return inputs;
  const tokens = sequences.map((each) => each.tokens);
  const targets = sequences.map((each) => each.targets);
  const width = widthFor(Math.max(...tokens.map(({ length }) => length)), inputs.tokens?.shape[1] ?? 0);
  return { tokens: padded(tokens, width), targets: padded(targets, width, ignored) };
}

/** The rows of several batches as one, so that they share passes and prefixes. */
export function joinedRows(batches: readonly Inputs[], ignored: number): Inputs {
  const sequences = batches.flatMap((inputs) => sequencesIn(inputs, ignored));
  const [tokens, targets] = [sequences.map((each) => each.tokens), sequences.map((each) => each.targets)];
  const width = Math.max(1, ...tokens.map(({ length }) => length));
  return { tokens: padded(tokens, width), targets: padded(targets, width, ignored) };
}

function softmaxInPlace(row: Float32Array): void {
  let [largest, sum] = [Number.NEGATIVE_INFINITY, 0];
  for (let i = 0; i < row.length; i++) largest = Math.max(largest, row[i] as number);
  for (let i = 0; i < row.length; i++) {
    row[i] = Math.exp((row[i] as number) - largest);
    sum += row[i] as number;
  }
  for (let i = 0; i < row.length; i++) row[i] = (row[i] as number) / sum;
}

/** `cpu` computes what the trainer does not. */
export function passesInTrainer(
  trainer: ReturnType<NonNullable<OpenedTrainer['createPasses']>>,
  cpu: ForwardPasses,
  { packed, schedule }: Pick<OpenedRun, 'packed'> & { readonly schedule: Schedule },
): ForwardPasses {
  async function logitsAt(
    parameters: HeldParameters,
    tokens: BigInt64Array,
    positions: readonly number[],
    context: number,
  ): Promise<Float32Array | undefined> {
    const inputs = { tokens: padded([tokens], widthFor(tokens.length, context)) };
    return (await trainer.run({ parameters, inputs, outputs: ['logits'], positions }))?.[0];
  }

  return {
    start: (job) => trainer.start(schedule, job),
    waitedMs: () => trainer.waitedMs,
    values: async (parameters, inputs, outputs) =>
      (await trainer.run({
        parameters,
        outputs,
        inputs: packed ? trimmed(inputs, packed.ignored) : inputs,
      })) ?? cpu.values(parameters, inputs, outputs),
    logits: async (parameters, tokens, context) =>
      (await logitsAt(parameters, tokens, [...tokens.keys()], context)) ??
      cpu.logits(parameters, tokens, context),
    async predict(parameters, pass, context) {
      let rows = new Float32Array();
      let filled = 0;
      for (const { tokens, targets, counted } of pass.sequences) {
        const positions = [...targets.keys()].filter((at) => Number(targets[at]) !== packed?.ignored);
        const logits = await logitsAt(parameters, tokens, positions, context);
        if (!logits) return cpu.predict(parameters, pass, context);
        const width = logits.length / counted;
        for (let at = 0; at < logits.length; at += width) softmaxInPlace(logits.subarray(at, at + width));
        if (filled === 0) rows = new Float32Array(pass.counted * width);
        rows.set(logits, filled);
        filled += logits.length;
      }
      return rows;
    },
  };
}
