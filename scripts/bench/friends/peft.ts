/** The same job in one place, by PEFT. */
import { execFileSync, spawn } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { isKnown, promptOf } from './facts.ts';
import type { Job } from './play.ts';
import type { Recipe } from './recipe.ts';

const script = fileURLToPath(new URL('with_peft.py', import.meta.url));
const env = { ...process.env, HF_HUB_OFFLINE: '1', HF_HUB_DISABLE_PROGRESS_BARS: '1' };

export interface PeftOutcome {
  /** From the start of the process until the adapter is saved, and of that the training loop. */
  readonly seconds: number;
  readonly trainingSeconds: number;
  readonly known: number;
}

/** A Python with PEFT and other packages, made in `folder`. */
export function installPeft(folder: string, ...others: readonly string[]): string {
  const python = join(folder, 'bin/python3');
  execFileSync('python3', ['-m', 'venv', folder]);
  for (const name of ['torch==2.16.0', 'peft', ...others])
    execFileSync(python, ['-m', 'pip', 'install', '--quiet', name]);
  return python;
}

/** Fine-tunes `model`, and saves it with the adapter merged in the folder `output`. */
export function mergeWithPeft(
  python: string,
  model: string,
  files: readonly string[],
  epochs: number,
  output: string,
): void {
  execFileSync(python, [script, model, `${epochs}`, '-', output, ...files], { env, stdio: 'inherit' });
}

/** `recipe`: the peers', or the epochs of plain fine-tuning. */
export async function trainWithPeft(
  python: string,
  job: Job,
  directory: string,
  recipe: Recipe | number,
): Promise<PeftOutcome> {
  const facts = job.asked.flat();
  const prompts = join(directory, 'prompts.json');
  writeFileSync(prompts, JSON.stringify(facts.map((fact) => promptOf(fact, job.form))));
  const path = join(directory, 'recipe.json');
  writeFileSync(path, JSON.stringify(recipe));
  const how = typeof recipe === 'number' ? `${recipe}` : path;
  const words = [script, job.model, how, prompts, join(directory, 'adapter'), ...job.files];
  const startedMs = performance.now();
  const child = spawn(python, words, { env, stdio: ['ignore', 'pipe', 'inherit'] });
  const lines = createInterface({ input: child.stdout })[Symbol.asyncIterator]();
  const next = async (): Promise<{ trainingSeconds: number; replies: readonly string[] }> => {
    const { value } = await lines.next();
    if (value === undefined) throw new Error('PEFT failed: see its output above');
    return JSON.parse(value);
  };
  const { trainingSeconds } = await next();
  const seconds = (performance.now() - startedMs) / 1_000;
  const { replies } = await next();
  return {
    seconds,
    trainingSeconds,
    known: facts.filter((fact, at) => isKnown(fact, replies[at] ?? '')).length,
  };
}
