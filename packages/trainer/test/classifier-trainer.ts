/**
 * A whole trainer in plain loops, which tests start as a program. It trains a classifier with one hidden layer: `pixels`
 * [features] → `wide`, `bias` → ReLU → `tall` → softmax, with SGD as the run has it. The files `pid` and
 * `parameters-file` of its folder say what it is and what it reads. Words after it make it misbehave: `--holds-at 7`
 * waits after its 7th step for `stop` or the file `resume`, `--hangs-at 7` for ever; both write the file `held` there.
 * `--says X` answers its first order with X, `--refuses` trains nothing, `--diverges` gives back a parameter that is no
 * number wherever it was given new ones. `--clips` answers `clip` orders, of which `--hangs-at` counts those of all
 * lives in the file `clipped`; with `--forgets-to-clip` only that is left out. `--skips 2` finds the only step of
 * its first two orders not finite.
 */
import { appendFileSync, existsSync, readFileSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { setImmediate, setTimeout } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import type { RunMessage, SamplesPlace, TrainOrder } from '../src/index.ts';
import type { ClipOrder, TensorPlace } from '../src/messages.ts';

interface Settings {
  readonly inner: {
    readonly optimizer: { readonly momentum: number };
    readonly weightDecay: number;
    readonly clipNorm: number;
  };
}
type Order =
  | ({ readonly kind: 'run'; readonly directory: string } & RunMessage)
  | ({ readonly kind: 'train'; readonly id: number } & TrainOrder)
  | { readonly kind: 'gradient'; readonly id: number; readonly samples: SamplesPlace }
  | ({ readonly kind: 'clip'; readonly id: number } & ClipOrder)
  | { readonly kind: 'stop' }
  | { readonly kind: 'close' };

const { values: options } = parseArgs({
  options: {
    'holds-at': { type: 'string', default: '0' },
    'hangs-at': { type: 'string', default: '0' },
    skips: { type: 'string' },
    says: { type: 'string' },
    diverges: { type: 'boolean', default: false },
    clips: { type: 'boolean', default: false },
    'forgets-to-clip': { type: 'boolean', default: false },
    refuses: { type: 'boolean', default: false },
  },
});

const socket = connect(process.env.MURMURATION_TRAINER as string);
const say = (message: object): void => void socket.write(`${JSON.stringify(message)}\n`);
socket.on('close', () => process.exit(0)).on('error', () => process.exit(1));

const floatsIn = (file: string): Float32Array<ArrayBuffer> =>
  new Float32Array(new Uint8Array(readFileSync(file)).buffer);

let run: Extract<Order, { kind: 'run' }>;
let parameters = new Float32Array();
let momentum = new Float32Array();
let stepsMade = 0;
let isStopped = false;

/** One micro-batch after another. */
function* batchesIn({
  file,
  inputs,
}: SamplesPlace): Generator<{ pixels: Float32Array; labels: BigInt64Array }> {
  const bytes = new Uint8Array(readFileSync(file)).buffer;
  const [pixels, labels] = ['pixels', 'label'].map((name) => inputs.find((input) => input.name === name));
  if (!pixels || !labels) throw new Error('expected pixels and labels');
  const [steps = 0, parts = 0, rows = 0, features = 0] = pixels.shape;
  for (let part = 0; part < steps * parts; part++)
    yield {
      pixels: new Float32Array(bytes, pixels.offset + 4 * part * rows * features, rows * features),
      labels: new BigInt64Array(bytes, labels.offset + 8 * part * rows, rows),
    };
}

const tensor = (values: Float32Array, name: string): Float32Array => {
  const place = run.parameters.tensors.find((slot) => slot.name === name) as TensorPlace;
  return values.subarray(
    place.offset,
    place.offset + place.shape.reduce((product, size) => product * size, 1),
  );
};

/** The mean loss of a batch; adds its gradient. */
function differentiate(pixels: Float32Array, labels: BigInt64Array, gradient: Float32Array): number {
  const [wide, bias, tall] = ['wide', 'bias', 'tall'].map((name) =>
    tensor(parameters, name),
  ) as Float32Array[];
  const [toWide, toBias, toTall] = ['wide', 'bias', 'tall'].map((name) =>
    tensor(gradient, name),
  ) as Float32Array[];
  if (!wide || !bias || !tall || !toWide || !toBias || !toTall) throw new Error('expected a classifier');
  const rows = labels.length;
  const [features, width] = [pixels.length / rows, bias.length];
  const classes = tall.length / width;
  const at = (values: Float32Array, index: number): number => values[index] as number;
  const add = (values: Float32Array, index: number, value: number): void => {
    values[index] = at(values, index) + value;
  };
  let loss = 0;
  for (let row = 0; row < rows; row++) {
    const hidden = Array.from({ length: width }, (_, unit) => {
      let sum = at(bias, unit);
      for (let i = 0; i < features; i++) sum += at(pixels, row * features + i) * at(wide, i * width + unit);
      return Math.max(0, sum);
    });
    const scores = Array.from({ length: classes }, (_, k) =>
      hidden.reduce((sum, value, unit) => sum + value * at(tall, unit * classes + k), 0),
    );
    const top = Math.max(...scores);
    const total = scores.reduce((sum, score) => sum + Math.exp(score - top), 0);
    const label = Number(labels[row]);
    loss += (Math.log(total) + top - (scores[label] as number)) / rows;
    const errors = scores.map((score, k) => (Math.exp(score - top) / total - (k === label ? 1 : 0)) / rows);
    hidden.forEach((value, unit) => {
      let back = 0;
      errors.forEach((error, k) => {
        add(toTall, unit * classes + k, error * value);
        back += error * at(tall, unit * classes + k);
      });
      if (value === 0) return;
      add(toBias, unit, back);
      for (let i = 0; i < features; i++) add(toWide, i * width + unit, back * at(pixels, row * features + i));
    });
  }
  return loss;
}

function step(gradient: Float32Array, parts: number, learningRate: number): void {
  const { optimizer, weightDecay, clipNorm } = (run.run as Settings).inner;
  const norm = Math.sqrt(gradient.reduce((sum, value) => sum + value * value, 0)) / parts;
  const scale = (norm > clipNorm ? clipNorm / norm : 1) / parts;
  const rate = learningRate * Math.min(1, ++stepsMade / 10);
  for (const { offset, shape, decays } of run.parameters.tensors) {
    const end = offset + shape.reduce((product, size) => product * size, 1);
    for (let i = offset; i < end; i++) {
      momentum[i] = optimizer.momentum * (momentum[i] as number) + scale * (gradient[i] as number);
      parameters[i] =
        (decays ? 1 - rate * weightDecay : 1) * (parameters[i] as number) - rate * (momentum[i] as number);
    }
  }
}

function forget(): void {
  stepsMade = 0;
  momentum = new Float32Array(parameters.length);
}

async function hold(isOver: () => boolean): Promise<void> {
  writeFileSync(join(run.directory, 'held'), '');
  while (!isOver()) await setTimeout(10);
}

async function train({
  id,
  steps,
  learningRate,
  changed,
  fresh,
  seconds,
  samples,
}: TrainOrder & { id: number }): Promise<void> {
  if (!samples) throw new Error('expected samples');
  const endMs = performance.now() + 1_000 * seconds;
  if (changed) parameters = floatsIn(run.parameters.file);
  if (fresh || momentum.length === 0) forget();
  isStopped = false;
  if (id <= Number(options.skips)) return say({ kind: 'trained', id, steps: 0, tokens: 0, skipped: 1 });
  const batches = batchesIn(samples);
  const [, parts = 1, rows = 1] = samples.inputs[0]?.shape ?? [];
  let [done, lossSum] = [0, 0];
  const progress = () => ({
    id,
    steps: done,
    loss: done > 0 ? lossSum / done : 0,
    tokens: done * parts * rows,
  });
  while (done < steps && !isStopped && performance.now() < endMs) {
    const gradient = new Float32Array(parameters.length);
    let loss = 0;
    for (let part = 0; part < parts; part++) {
      const { value } = batches.next();
      if (value) loss += differentiate(value.pixels, value.labels, gradient) / parts;
    }
    step(gradient, parts, learningRate);
    done++;
    lossSum += loss;
    say({ kind: 'progress', ...progress() });
    if (stepsMade === Number(options['hangs-at'])) await hold(() => false);
    if (stepsMade === Number(options['holds-at']))
      await hold(() => isStopped || existsSync(join(run.directory, 'resume')));
    await setImmediate();
  }
  if (options.diverges && changed) parameters[1] = Number.NaN;
  writeFileSync(run.trained, parameters);
  say({ kind: 'trained', ...progress(), skipped: 0 });
}

function clip({ id, clipNorm, samples, weights }: ClipOrder & { id: number }): void {
  parameters = floatsIn(run.parameters.file);
  const [batch] = batchesIn(samples);
  if (!batch) throw new Error('expected samples');
  const { pixels, labels } = batch;
  const features = pixels.length / labels.length;
  let sum = new Float32Array(parameters.length);
  for (const [row, weight] of weights.entries()) {
    const gradient = new Float32Array(parameters.length);
    differentiate(
      pixels.subarray(row * features, (row + 1) * features),
      labels.subarray(row, row + 1),
      gradient,
    );
    const scale = options['forgets-to-clip'] ? 1 : Math.min(1, clipNorm / Math.hypot(...gradient));
    sum = sum.map((value, i) => value + weight * scale * (gradient[i] as number));
  }
  writeFileSync(run.trained, sum);
  const count = join(run.directory, 'clipped');
  appendFileSync(count, '.');
  if (readFileSync(count).length !== Number(options['hangs-at'])) say({ kind: 'clipped', id, loss: 1 });
}

function begin(message: typeof run): void {
  run = message;
  writeFileSync(join(run.directory, 'pid'), `${process.pid}`);
  writeFileSync(join(run.directory, 'parameters-file'), run.parameters.file);
  writeFileSync(join(run.directory, 'run'), JSON.stringify(run));
  if (options.refuses) say({ kind: 'failed', message: 'this run is none of a classifier' });
  else
    say({
      kind: 'ready',
      name: 'plain loops',
      samples: 'given',
      gradients: true,
      clips: options.clips,
      unknown: 1,
    });
}

const lines = createInterface({ input: socket });
lines.on('line', (line) => {
  const order = JSON.parse(line) as Order;
  if (order.kind === 'run') begin(order);
  else if (order.kind === 'stop') isStopped = true;
  else if (order.kind === 'close') {
    writeFileSync(join(run.directory, 'kept'), `${stepsMade}`);
    process.exit(0);
  } else if (options.says !== undefined && !existsSync(join(run.directory, 'said'))) {
    writeFileSync(join(run.directory, 'said'), options.says);
    socket.write(`${options.says}\n`);
  } else if (order.kind === 'train') void train(order);
  else if (order.kind === 'clip') clip(order);
  else {
    parameters = floatsIn(run.parameters.file);
    const gradient = new Float32Array(parameters.length);
    const { value } = batchesIn(order.samples).next();
    const loss = value ? differentiate(value.pixels, value.labels, gradient) : 0;
    writeFileSync(run.trained, gradient);
    say({ kind: 'gradient', id: order.id, loss });
  }
});
