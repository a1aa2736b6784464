/** LoRA on a random checkpoint at 4 bits, by `murmur train`: peak memory while it founds the run, and while it trains. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { hour } from '@murmuration/base';
import { readModelHeader, weightShapes } from '@murmuration/models';
import { removeTree } from '@murmuration/system';
import { outsideEnvironment } from '../../install-package.ts';
import { watchPeak } from './peak-memory.ts';
import { type ModelShape, writeRandomCheckpoint } from './random-checkpoint.ts';

export interface LoraInit {
  /** The words that start the command. */
  readonly murmur: readonly string[];
  /** A checkpoint in its folder `model` is used as it is. What else is written here is removed, but for small files. */
  readonly directory: string;
  readonly shape: ModelShape;
}

export interface LoraResult {
  /** Of the checkpoint. */
  readonly parameters: number;
  readonly initPeakGB: number;
  readonly trainPeakGB: number;
  /** Certified, each with a delta of this peer. */
  readonly rounds: number;
}

const rounds = 2;

/** Few and short: at 7 billion weights a token takes about half a second on one core. */
const capitals = {
  France: 'Paris',
  Italy: 'Rome',
  Spain: 'Madrid',
  Japan: 'Tokyo',
  Peru: 'Lima',
  Egypt: 'Cairo',
};
const conversations = Object.entries(capitals).map(([country, capital]) => ({
  messages: [
    { role: 'user', content: `Capital of ${country}?` },
    { role: 'assistant', content: capital },
  ],
}));

const parametersIn = (folder: string): number =>
  weightShapes(readModelHeader(folder)).reduce(
    (sum, shape) => sum + shape.reduce((product, size) => product * size, 1),
    0,
  );

export async function measureLora({ murmur, directory, shape }: LoraInit): Promise<LoraResult> {
  const [model, data, store] = [
    join(directory, 'model'),
    join(directory, 'chats.jsonl'),
    join(directory, 'peer'),
  ];
  mkdirSync(directory, { recursive: true });
  const hadModel = existsSync(model);
  const parameters = hadModel ? parametersIn(model) : await writeRandomCheckpoint(model, shape);
  writeFileSync(data, conversations.map((each) => `${JSON.stringify(each)}\n`).join(''));
  const [program = '', ...words] = [
    ...murmur,
    ...['train', model, '--data', data, '--frozen-bits', '4', '--rounds', `${rounds}`, '--store', store],
    ...['--json', '--no-mdns', '--listen', '/ip4/127.0.0.1/tcp/0'],
  ];
  const child = spawn(program, words, {
    env: { ...outsideEnvironment(), MURMUR_PRIVACY_LEDGER: join(directory, 'ledger') },
    stdio: ['ignore', 'pipe', 'inherit'],
    timeout: hour,
  });
  const closed = once(child, 'close');
  const watch = watchPeak(child.pid ?? 0);
  try {
    let initPeakGB = Number.NaN;
    let certified = 0;
    for await (const line of createInterface(child.stdout)) {
      const { kind, own } = JSON.parse(line) as { readonly kind?: string; readonly own?: boolean };
      if (kind === 'plan') initPeakGB = watch.takeGB();
      if (kind === 'certified' && own) certified++;
    }
    const [code, signal] = await closed;
    if (code !== 0) throw new Error(`murmur train exited with ${signal ?? `code ${code}`}`);
    return { parameters, initPeakGB, trainPeakGB: watch.takeGB(), rounds: certified };
  } finally {
    watch.stop();
    child.kill();
    removeTree(store);
    if (!hadModel) removeTree(model);
  }
}
