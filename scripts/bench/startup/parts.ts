/** What is timed. Each part prepares its input, and returns our side and the side that it is compared with. */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, writeFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { createRandom } from '@murmuration/base';
import { openCheckpoint, saveGguf } from '@murmuration/checkpoints';
import { downloadModel } from '@murmuration/hub';
import { condaPackage } from '../../conda-package.ts';
import { outsideEnvironment } from '../../install-package.ts';
import { Friend, onLoopback, until } from '../friends/friend.ts';
import { writeData } from '../friends/job.ts';
import { processorSeconds } from './processor-time.ts';

export interface Setting {
  readonly directory: string;
  readonly murmur: string;
  /** The baseline's `murmur`, installed at the first call. */
  before(): string;
  readonly llamaCpp: string | undefined;
}

/** Runs once, and returns seconds. */
type Side = () => Promise<number>;
export type Sides = readonly [ours: Side, theirs: Side];

interface Run {
  readonly directory: string;
  /** One for each peer, the founder's first. */
  readonly files: readonly string[];
  /** For `murmur train`. */
  readonly task: readonly string[];
  /** The peers are stopped when all have printed this. */
  readonly end: RegExp;
}

const model = 'HuggingFaceTB/SmolLM2-135M-Instruct';
const question = 'What is the capital of France?';
const tableRows = [2_000, 500, 200];
const tableRounds = 100;

const secondsSince = (startedMs: number): number => (performance.now() - startedMs) / 1_000;

const outputOf = (program: string, words: readonly string[]): string =>
  execFileSync(program, words, { env: outsideEnvironment(), encoding: 'utf8', stdio: 'pipe' });

const againstBaseline = (setting: Setting, measure: (murmur: string) => Promise<number>): Sides => [
  () => measure(setting.murmur),
  () => measure(setting.before()),
];

/** Returns the seconds from `train` to `end`. */
async function runPeers(murmur: string, { directory, files, task, end }: Run): Promise<number> {
  const peers = files.map(() => new Friend([murmur], mkdtempSync(join(directory, 'peer-'))));
  const startedMs = performance.now();
  try {
    for (const [index, peer] of peers.entries()) {
      const command =
        index === 0
          ? ['train', ...task, '--min-peers', `${peers.length}`]
          : ['join', await until(() => peers[0]?.link)];
      peer.start([...command, '--data', files[index] as string, '--no-until-end', ...onLoopback]);
    }
    // Reads the output of all, which throws if one has failed.
    await until(() => peers.map(({ outputSoFar }) => end.test(outputSoFar)).every(Boolean) || undefined);
    return secondsSince(startedMs);
  } finally {
    await Promise.all(peers.map((peer) => peer.stop()));
  }
}

export const help = (setting: Setting): Sides =>
  againstBaseline(setting, (murmur) => processorSeconds(() => outputOf(murmur, ['--help'])));

export function table(setting: Setting): Sides {
  const { directory } = setting;
  const random = createRandom('startup');
  const row = (): string => {
    const age = 30 + random.below(60);
    return `${age},${random.unit() < age / 200 ? 'yes' : 'no'}\n`;
  };
  const files = tableRows.map((length) => {
    const path = join(directory, `table-${length}.csv`);
    writeFileSync(path, `age,died\n${Array.from({ length }, row).join('')}`);
    return path;
  });
  const task = ['--label', 'died', '--rounds', `${tableRounds}`];
  const run = { directory, files, task, end: /the model is ready/ };
  return againstBaseline(
    setting,
    async (murmur) => (await processorSeconds(() => runPeers(murmur, run))) / tableRounds,
  );
}

export async function firstRound(setting: Setting): Promise<Sides> {
  const { directory } = setting;
  await downloadModel({ repository: model, revision: 'main' });
  const { files } = writeData(directory, { seed: 'friends', facts: 4, samples: 32, form: 'conversations' });
  const run = { directory, files, task: [model], end: /rounds? [\d–]+ certified/ };
  return againstBaseline(setting, (murmur) => runPeers(murmur, run));
}

export async function chat({ directory, murmur, llamaCpp }: Setting): Promise<Sides> {
  const { bin, skip } = llamaCpp ? { bin: llamaCpp, skip: false as const } : condaPackage('llama.cpp');
  if (skip) throw new Error(`${skip}. Pass --llama-cpp, or leave chat out of --parts.`);
  const gguf = join(directory, 'q8_0.gguf');
  await saveGguf(gguf, openCheckpoint(await downloadModel({ repository: model, revision: 'main' })), {
    storage: 'q8_0',
  });
  const side =
    (program: string, words: readonly string[]): Side =>
    async () => {
      const startedMs = performance.now();
      const answer = outputOf(program, [...words, '--threads', `${availableParallelism()}`]);
      if (!answer.includes('Paris')) throw new Error(`${program} gave a wrong answer: ${answer}`);
      return secondsSince(startedMs);
    };
  const oneTurn = ['--offline', '--jinja', '--single-turn', '--temp', '0'];
  return [
    side(murmur, ['chat', '--model', model, '--temperature', '0', '--once', question]),
    side(join(bin, 'llama-completion'), ['--model', gguf, ...oneTurn, '--prompt', question]),
  ];
}
