/** What members measure the common model on, as `murmur init` takes it. */
import { existsSync } from 'node:fs';
import type { ChosenSet } from '@murmuration/run';
import { type Command, InvalidArgumentError } from 'commander';
import { wholeNumber } from './options.ts';

/** A set, and behind a colon its limit: `arc.jsonl:40%`, `novel.txt:2.5`. */
export function collectSets(text: string, earlier: readonly ChosenSet[] = []): readonly ChosenSet[] {
  const [, path = '', limit = ''] = /^(.+):([^\\/]*)$/su.exec(text) ?? [];
  if (path === '' || existsSync(text)) return [...earlier, { path: text }];
  const [, number, percent] = /^(\d+(?:\.\d+)?)(%?)$/u.exec(limit) ?? [];
  if (number === undefined)
    throw new InvalidArgumentError(
      `The limit after the colon must be a number or a percentage, such as 2.5 or 95%, got ${JSON.stringify(limit)}.`,
    );
  return [...earlier, { path, limit: percent ? `${Number(number)}%` : Number(number) }];
}

export const withEvaluationOptions = (command: Command): Command =>
  command
    .optionsGroup('Evaluation:')
    .option(
      '--evaluation <file[:limit]>',
      'evaluation set that members run on the shared model: text, multiple-choice questions, prompt ' +
        'tests, or the built-in fluency or manners; a result beyond the limit (arc.jsonl:40%, ' +
        'novel.txt:2.5) blocks releases until it is reviewed; repeatable',
      collectSets,
    )
    .option('--evaluate-every <rounds>', 'rounds between evaluations', wholeNumber(1, 2 ** 31), 100);
