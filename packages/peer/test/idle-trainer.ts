/** A trainer that learns nothing: it moves the parameters by chance, as far as real steps would. */
import { readFileSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { createInterface } from 'node:readline';
import { createRandom } from '@murmuration/base';

export async function trainIdly(process: NodeJS.Process): Promise<void> {
  const random = createRandom('idle');
  const socket = connect(process.env.MURMURATION_TRAINER as string);
  const say = (message: object): void => void socket.write(`${JSON.stringify(message)}\n`);

  let files = { given: '', trained: '' };
  let parameters = new Float32Array();
  for await (const line of createInterface(socket)) {
    const { kind, ...order } = JSON.parse(line);
    if (kind === 'close') break;
    if (kind === 'run') {
      files = { given: order.parameters.file, trained: order.trained };
      say({ kind: 'ready', name: 'chance', samples: 'own' });
    }
    if (kind !== 'train') continue;
    const { id, steps, learningRate, changed } = order;
    if (changed) parameters = new Float32Array(new Uint8Array(readFileSync(files.given)).buffer);
    parameters = parameters.map((value) => value + steps * learningRate * (random.unit() - 0.5));
    writeFileSync(files.trained, parameters, { flag: 'r+' });
    say({ kind: 'trained', id, steps, loss: 1, tokens: 256 * steps });
  }
  process.exit(0);
}

if (import.meta.main) await trainIdly(process);
