/** Question `friends`: does a model learn what each of three friends knows, by one command each? See README.md. */
import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { removeTree } from '@murmuration/files';
import { installInto, packInto } from '../../install-package.ts';
import type { Sides } from '../record.ts';
import { factsMax } from './facts.ts';
import { Friend } from './friend.ts';
import { friendCount, quickSettings, writeData } from './job.ts';
import { installPeft, type PeftOutcome, trainWithPeft } from './peft.ts';
import { type Job, type Outcome, play } from './play.ts';
import { type Recipe, recipeOf } from './recipe.ts';

const models = {
  conversations: 'HuggingFaceTB/SmolLM2-135M-Instruct',
  text: 'distilbert/distilgpt2',
} as const;
const parts = ['together', 'uneven', 'peft'];

const flags = {
  seed: { type: 'string', default: 'friends' },
  text: { type: 'boolean', default: false },
  facts: { type: 'string', default: '4' },
  samples: { type: 'string', default: '32' },
  'peft-epochs': { type: 'string', default: '2' },
  parts: { type: 'string', default: parts.join() },
  murmur: { type: 'string' },
  python: { type: 'string' },
  turns: { type: 'string', default: '1' },
  quick: { type: 'boolean', default: false },
  verbose: { type: 'boolean', default: false },
} as const;

const quickOptions = ['--parts', 'together,peft', '--facts', '1', '--samples', '8', '--peft-epochs', '1'];

function wholeNumber(flag: string, text: string, min: number, max: number): number {
  const value = Number(text);
  if (Number.isInteger(value) && value >= min && value <= max) return value;
  throw new Error(`--${flag}: expected a whole number from ${min} to ${max}, got ${text}`);
}

const sum = (values: readonly number[]): number => values.reduce((total, value) => total + value, 0);

export async function bench(options: readonly string[], recorded: Sides): Promise<object> {
  const { values, positionals: settings } = parseArgs({
    args: [...(options.includes('--quick') ? quickOptions : []), ...options],
    options: flags,
    allowPositionals: true,
  });
  const wanted = values.parts.split(',');
  if (!wanted.every((part) => parts.includes(part))) throw new Error(`--parts: expected some of ${parts}`);
  const facts = wholeNumber('facts', values.facts, 1, Math.floor(factsMax / friendCount));
  const samples = wholeNumber('samples', values.samples, facts, 1_000_000);
  const epochs = wholeNumber('peft-epochs', values['peft-epochs'], 1, 1_000);
  const turnCount = wholeNumber('turns', values.turns, 1, 100);
  if (values.quick) settings.unshift(...quickSettings);
  const form = values.text ? 'text' : 'conversations';
  const directory = mkdtempSync(join(tmpdir(), 'murmuration-friends-'));
  const at = (name: string): string => join(directory, name);
  try {
    const murmur = [
      values.murmur
        ? resolve(values.murmur)
        : installInto(at('installed'), packInto(at('packed')), at('npm')),
    ];
    const data = writeData(directory, { seed: values.seed, facts, samples, form });
    const job: Job = { murmur, model: models[form], settings, ...data };
    const asked = job.asked.flat().length;
    // Neither side is timed while it downloads the model.
    await new Friend(murmur, directory).run(['model', 'show', job.model]);

    async function playIfWanted(how: 'together' | 'uneven'): Promise<Outcome | undefined> {
      if (!wanted.includes(how)) return undefined;
      removeTree(at(how));
      const outcome = await play(job, at(how), how);
      const { known, rounds, seconds, wrong, outputs } = outcome;
      if (values.verbose) console.log(outputs.join('\n'));
      console.log(
        `${how}: ${known.join(' + ')} of ${asked} facts, ${rounds} rounds, ${seconds.toFixed(1)} s`,
      );
      for (const line of wrong) console.log(`  wrong: ${line}`);
      return outcome;
    }

    let { python } = values;
    async function withPeft(name: string, recipe: Recipe | number): Promise<PeftOutcome> {
      python ??= installPeft(at('python'));
      const outcome = await trainWithPeft(python, job, directory, recipe);
      console.log(`${name}: ${outcome.known} of ${asked} facts, ${outcome.seconds.toFixed(1)} s`);
      return outcome;
    }

    async function playTurn(): Promise<object> {
      const together = await playIfWanted('together');
      const plain = wanted.includes('peft') ? await withPeft('plain PEFT', epochs) : undefined;
      const peft =
        plain && together && (await withPeft('PEFT', await recipeOf(job, together, at('together'))));
      const uneven = await playIfWanted('uneven');
      return {
        facts: asked,
        known: together && sum(together.known),
        knownOfLate: uneven?.known[2],
        knownOfSlow: uneven?.known[1],
        seconds: together?.seconds,
        peftSeconds: peft?.seconds,
        ratio: together && peft && together.seconds / peft.seconds,
        commands: job.files.length,
        model: job.model,
        rounds: together?.rounds,
        knownUneven: uneven && sum(uneven.known),
        unevenSeconds: uneven?.seconds,
        peftKnown: peft?.known,
        peftTrainingSeconds: peft?.trainingSeconds,
        plainPeftSeconds: plain?.seconds,
        plainPeftKnown: plain?.known,
      };
    }

    const turns: object[] = [];
    for (let turn = 1; turn <= turnCount; turn++)
      turns.push(await recorded.once(`${values.parts}/${turn}`, playTurn));
    return { ...turns[0], turns };
  } finally {
    removeTree(directory);
  }
}
