import { readFileSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { createInterface } from 'node:readline';
import type { RunMessage } from '../../packages/trainer/src/messages.ts';
import type { Program } from '../world/children.ts';

/** The state folders of machines whose trainer's next reply is huge, but finite. */
export const diverging = new Set<string | undefined>();

/** An external trainer that follows the protocol, with random gradients in place of PyTorch's. */
export const randomTrainer =
  (gradientMs: number): Program =>
  ({ env, exit }) => {
    const socket = connect(env.MURMURATION_TRAINER as string);
    const send = (message: object): void => void socket.write(`${JSON.stringify(message)}\n`);
    let run: RunMessage;
    let parameters = new Float32Array();
    const answer = (values: Float32Array, message: object): void => {
      try {
        writeFileSync(run.trained, values, { flag: 'r+' });
        send(message);
      } catch {
        exit(1);
      }
    };
    createInterface(socket)
      .on('error', () => exit(1))
      .on('line', (line) => {
        const order = JSON.parse(line);
        const { kind, id, steps } = order;
        if (kind === 'close') exit(0);
        if (kind === 'run') {
          run = order;
          send({ kind: 'ready', name: 'random', samples: 'given', clips: true, replays: true });
        }
        if (kind === 'clip') {
          const { length } = run.parameters;
          const sum = Float32Array.from({ length }, () => (order.clipNorm * (Math.random() - 0.5)) / length);
          setTimeout(answer, gradientMs, sum, { kind: 'clipped', id, loss: 1 });
        }
        if (kind !== 'train') return;
        try {
          if (order.changed)
            parameters = new Float32Array(new Uint8Array(readFileSync(run.parameters.file)).buffer);
        } catch {
          return exit(1);
        }
        const rate = diverging.delete(env.XDG_STATE_HOME) ? 1e6 : order.learningRate;
        parameters = parameters.map((value) => value + rate * (Math.random() - 0.5));
        setTimeout(answer, gradientMs * steps, parameters, {
          kind: 'trained',
          id,
          steps,
          loss: 1,
          tokens: 16 * steps,
        });
      });
  };
