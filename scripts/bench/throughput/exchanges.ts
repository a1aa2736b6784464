/** The data: a fixed random sample of a public task, as conversations. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createRandom } from '@murmuration/base';
import { encodeConversation } from '@murmuration/datasets';
import type { Tokenizer, Turn } from '@murmuration/tokenizer';
import Papa from 'papaparse';

type Exchange = readonly [prompt: string, answer: string];

export interface Data {
  /** One for each peer, with `examples` conversations. */
  readonly files: readonly string[];
  readonly examples: number;
  /** A file whose prompts no peer has. */
  readonly heldOut: string;
  /** The peers' conversations. A token that is not learned has 2³¹ added. */
  readonly samples: readonly (readonly number[])[];
  readonly prompts: readonly string[];
}

const tuningClasses = 38;

export const rowsOf = (folder: string, name: string): Exchange[] =>
  Papa.parse<Exchange>(readFileSync(join(folder, name), 'utf8'), { skipEmptyLines: true }).data.slice(1);

/** Messages and their intents, of the classes for tuning or of the others. */
export function bankingRows(folder: string, split: 'train' | 'test', isTuning: boolean): Exchange[] {
  const rows = rowsOf(folder, `banking77-${split}.csv`);
  const classes = [...new Set(rows.map(([, name]) => name))].sort(new Intl.Collator('en').compare);
  const tuning = new Set(classes.slice(0, tuningClasses));
  return rows.filter(([, name]) => tuning.has(name) === isTuning);
}

export const tasks: Readonly<Record<string, (folder: string, isTuning: boolean) => Exchange[]>> = {
  banking: (folder, isTuning) =>
    bankingRows(folder, 'train', isTuning).map(([text, name]) => [
      `${text.trim()}\nWhat is this customer's intent?`,
      name,
    ]),
  e2e: (folder, isTuning) => rowsOf(folder, isTuning ? 'e2e-dev.csv' : 'e2e-test.csv'),
};

/** For `--quick` without a folder. */
export const sums: readonly Exchange[] = Array.from({ length: 32 }, (_, index) => [
  `What is ${index} plus ${3 * index}?`,
  `${4 * index}`,
]);

export const turnsOf = ([prompt, answer]: Exchange): Turn[] => [
  { role: 'user', content: prompt },
  { role: 'assistant', content: answer },
];

export function writeExchanges(
  directory: string,
  all: readonly Exchange[],
  examples: number,
  tokenizer: Tokenizer,
): Data {
  const random = createRandom('throughput');
  const shuffled = all
    .map((exchange) => ({ exchange, key: random.unit() }))
    .sort((left, right) => left.key - right.key)
    .map(({ exchange }) => exchange);
  const heldOut = shuffled.slice(0, examples);
  const asked = new Set(heldOut.map(([prompt]) => prompt));
  const trained = shuffled.filter(([prompt]) => !asked.has(prompt));
  if (trained.length < 3 * examples)
    throw new Error(`The task has too few rows for ${examples} examples a peer. Use the whole file.`);
  function write(name: string, exchanges: readonly Exchange[]): string {
    const path = join(directory, `${name}.jsonl`);
    writeFileSync(path, exchanges.map((each) => `${JSON.stringify({ messages: turnsOf(each) })}\n`).join(''));
    return path;
  }
  return {
    files: [0, 1, 2].map((peer) =>
      write(`exchanges-${peer}`, trained.slice(peer * examples, (peer + 1) * examples)),
    ),
    examples,
    heldOut: write('held-out', heldOut),
    samples: trained
      .slice(0, 3 * examples)
      .map((each) => [...(encodeConversation(turnsOf(each), { tokenizer, learnsAll: false })?.tokens ?? [])]),
    prompts: [...asked],
  };
}
