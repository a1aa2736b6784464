/**
 * A trainer that only adds noise to θ_local, so that a benchmark can measure the peer's side of large rounds. It keeps
 * no parameters. For each order it appends the seconds that it waited for it to the file `waits` in its folder.
 */
import { appendFileSync, closeSync, openSync, readSync, writeSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { setTimeout } from 'node:timers/promises';
import type { RunMessage, TrainOrder } from '@murmuration/trainer';
import { noise } from './noise.ts';

type Order =
  | ({ readonly kind: 'run'; readonly directory: string } & RunMessage)
  | ({ readonly kind: 'train'; readonly id: number } & TrainOrder)
  | { readonly kind: 'stop' | 'close' };

/** An order outlasts the peer's work on a block, as real steps do. */
const orderMsPerBillion = 15_000;
const pieceValues = 2 ** 20;

const socket = connect(process.env.MURMURATION_TRAINER as string);
const say = (message: object): void => void socket.write(`${JSON.stringify(message)}\n`);
const piece = new Float32Array(pieceValues);
let run: Extract<Order, { kind: 'run' }> | undefined;
let answeredMs = performance.now();

/** Opens the files for each order, as the PyTorch trainer does. */
function perturb({ parameters: { file, length }, trained }: RunMessage, seed: number): void {
  const [from, to] = [openSync(file, 'r'), openSync(trained, 'r+')];
  const change = noise(pieceValues, seed, 1e-3);
  for (let start = 0; start < length; start += pieceValues) {
    const values = piece.subarray(0, length - start);
    readSync(from, values, 0, values.byteLength, 4 * start);
    for (let i = 0; i < values.length; i++) values[i] = (values[i] as number) + (change[i] as number);
    writeSync(to, values, 0, values.byteLength, 4 * start);
  }
  closeSync(from);
  closeSync(to);
}

for await (const line of createInterface(socket)) {
  const order = JSON.parse(line) as Order;
  if (order.kind === 'close') break;
  if (order.kind === 'run') {
    run = order;
    say({ kind: 'ready', name: 'noise', samples: 'own' });
  } else if (order.kind === 'train' && run) {
    appendFileSync(join(run.directory, 'waits'), `${(performance.now() - answeredMs) / 1_000}\n`);
    await setTimeout((orderMsPerBillion * run.parameters.length) / 1e9);
    perturb(run, order.id);
    say({ kind: 'trained', id: order.id, steps: order.steps, loss: 1, tokens: order.steps, movable: true });
    answeredMs = performance.now();
  }
}
socket.end();
