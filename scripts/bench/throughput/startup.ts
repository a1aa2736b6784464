/** The time until a first round, and until a first answer. */
import { execFileSync } from 'node:child_process';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { openCheckpoint, saveGguf } from '@murmuration/checkpoints';
import { condaPackage } from '../../conda-package.ts';
import { outsideEnvironment } from '../../install-package.ts';
import { writeData } from '../friends/job.ts';
import { startStopwatch, type Times } from './processor-time.ts';
import { firstCertified, model, type Version, withPeers } from './version.ts';

const question = 'What is the capital of France?';

export function firstRound(version: Version): Promise<Times> {
  const { files } = writeData(version.directory, {
    seed: 'friends',
    facts: 4,
    samples: 32,
    form: 'conversations',
  });
  const stopwatch = startStopwatch();
  return withPeers(version, files, [], async ({ peers }) => {
    await firstCertified(peers);
    return stopwatch();
  });
}

/** Ours and llama.cpp's. `folder` has the model. */
export async function chatSides(
  { directory, murmur }: Version,
  folder: string,
  llamaCpp: string | undefined,
): Promise<[() => Times, () => Times]> {
  const { bin, skip } = llamaCpp ? { bin: llamaCpp, skip: false as const } : condaPackage('llama.cpp');
  if (skip) throw new Error(`${skip}. Pass --llama-cpp, or leave chat out of --parts.`);
  const gguf = join(directory, 'q8_0.gguf');
  await saveGguf(gguf, openCheckpoint(folder), { storage: 'q8_0' });
  const side = (program: string, words: readonly string[]) => (): Times => {
    const stopwatch = startStopwatch();
    const options = { env: outsideEnvironment(), encoding: 'utf8', stdio: 'pipe' } as const;
    const answer = execFileSync(program, [...words, '--threads', `${availableParallelism()}`], options);
    if (!answer.includes('Paris')) throw new Error(`${program} gave a wrong answer: ${answer}`);
    return stopwatch();
  };
  const oneTurn = ['--offline', '--jinja', '--single-turn', '--temp', '0'];
  return [
    side(murmur, ['chat', '--model', model, '--temperature', '0', '--once', question]),
    side(join(bin, 'llama-completion'), ['--model', gguf, ...oneTurn, '--prompt', question]),
  ];
}
