/** Public tasks as prompts and answers. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Turn } from '@murmuration/tokenizer';
import Papa from 'papaparse';

type Exchange = readonly [prompt: string, answer: string];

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

export const turnsOf = ([prompt, answer]: Exchange): Turn[] => [
  { role: 'user', content: prompt },
  { role: 'assistant', content: answer },
];
