/** The observer's own computer: the loss and the gradient of any text, at any state of the run. */
import type { ParameterLayout, SampleSettings } from '@murmuration/base';
import type { CreatedRun } from '@murmuration/peer';
import { byteTokenizer, openTokenizer, type Tokenizer } from '@murmuration/tokenizer';
import { type Inputs, type InputValues, sizeInputs } from '../../../packages/datasets/src/batches/inputs.ts';
import { openFrozenWeights } from '../../../packages/training/src/graph/frozen-weights.ts';
import {
  createForwardProgram,
  createTrainingProgram,
  type TrainingProgram,
} from '../../../packages/training/src/graph/program.ts';
import { readRunModel } from '../../../packages/training/src/graph/run-model.ts';
import { factorMoments } from '../../../packages/training/src/optimizers/factored-moments.ts';

export interface Observer {
  readonly tokenizer: Tokenizer;
  readonly layout: ParameterLayout;
  /** The beginning of a text as the model meets it in training: at most one token more than the run's context. */
  tokensOf(text: string): Uint32Array;
  /** Nats for all tokens but the first, in the mean. */
  loss(theta: Float32Array, tokens: Uint32Array): Promise<number>;
  /** The gradient of that, which the next call overwrites. */
  gradient(theta: Float32Array, tokens: Uint32Array): Promise<Float32Array>;
  /** What a delta says of second moments, for the rows and the columns of one parameter. */
  momentsOf(said: Float32Array, name: string): RowsAndColumns;
  /** What the first delta of a fresh peer would say of them after one step by this gradient. */
  firstMoments(gradient: Float32Array): Float32Array;
}

/** Means over a matrix. */
export interface RowsAndColumns {
  readonly rows: Float32Array;
  readonly columns: Float32Array;
}

function tokenizerOf(data: SampleSettings, { blobs }: CreatedRun): Tokenizer {
  if (data.kind !== 'text' || data.tokenizer === 'bytes') return byteTokenizer;
  const { file, begin, end, chat } = data.tokenizer;
  return openTokenizer({ file: blobs.get(file) ?? new Uint8Array(), begin, end, chat });
}

/** Writes a text as one sample: its tokens, and those that follow them. */
function write(text: Uint32Array, { tokens, targets }: Inputs): void {
  const fill = (values: InputValues | undefined, from: number): void => {
    const data = values?.data as BigInt64Array;
    for (let at = 0; at < data.length; at++) data[at] = BigInt(text[from + at] as number);
  };
  fill(tokens, 0);
  fill(targets, 1);
}

/** Texts are so short that more threads would wait for each other. */
const threads = 1;

export async function createObserver(created: CreatedRun): Promise<Observer> {
  const { run, blobs } = created;
  const { data } = run;
  const context = data.kind === 'text' ? data.context : 0;
  const runModel = readRunModel(blobs.get(run.model.graph) ?? new Uint8Array(), run);
  const frozen = openFrozenWeights(runModel.model, run.model.frozen && blobs.get(run.model.frozen.tensors));
  const { layout } = runModel;
  const tokenizer = tokenizerOf(data, created);
  const forward = await createForwardProgram({ runModel, frozen, threads, output: 'loss' });
  const parameters = new Float32Array(layout.length);
  const gradient = new Float32Array(layout.length);
  const programs = new Map<number, Promise<TrainingProgram>>();

  function programFor(length: number): Promise<TrainingProgram> {
    const program =
      programs.get(length) ??
      createTrainingProgram({
        runModel,
        frozen,
        threads,
        parameters,
        gradient,
        provider: 'cpu',
        noiseSeed: '',
        sizes: sizeInputs(runModel.inputs, 1, { tokens: [length], targets: [length] }),
        checkpointActivations: false,
      });
    programs.set(length, program);
    return program;
  }

  const squares = new Float32Array(layout.length);

  return {
    tokenizer,
    layout,
    momentsOf(said, name) {
      const slot = layout.slots.find((each) => each.name === name);
      let next = 0;
      for (const { at, rows, columns } of runModel.moments) {
        const middle = next + rows;
        const end = middle + (columns > 1 ? columns : 0);
        if (at === slot?.offset)
          return { rows: said.subarray(next, middle), columns: said.subarray(middle, end) };
        next = end;
      }
      throw new Error(`expected second moments of ${name}`);
    },
    firstMoments(values) {
      let sum = 0;
      for (let i = 0; i < values.length; i++) {
        const square = (values[i] as number) ** 2;
        squares[i] = square;
        sum += square;
      }
      return factorMoments(squares, runModel.moments, Math.min(1, run.inner.clipNorm ** 2 / sum));
    },
    tokensOf(text) {
      const marks = tokenizer.begin === undefined ? [] : [tokenizer.begin];
      return Uint32Array.from([...marks, ...tokenizer.encode(text)].slice(0, context + 1));
    },
    async loss(theta, text) {
      const length = text.length - 1;
      const values = (): InputValues => ({
        type: 'int64',
        shape: [1, length],
        data: new BigInt64Array(length),
      });
      const inputs = { tokens: values(), targets: values() };
      write(text, inputs);
      const [loss = Number.NaN] = await forward.run(theta, inputs);
      return loss;
    },
    async gradient(theta, text) {
      const program = await programFor(text.length - 1);
      parameters.set(theta);
      write(text, program.inputs);
      await program.run(0);
      return gradient;
    },
  };
}
