import { availableParallelism } from 'node:os';
import { basename } from 'node:path';
import { type TextSettings, textSettingsOf } from '@murmuration/base';
import { type ListedEdition, partOperations, settledDataPaths } from '@murmuration/run';
import { formatCount } from '@murmuration/system/command';
import type { Command } from 'commander';
import { collect, withTextOptions } from '../commands/options.ts';
import { printRows } from '../terminal/lay-rows.ts';
import { formatTable } from '../terminal/table.ts';
import { createTimedLine } from '../terminal/timed-line.ts';
import { sayWrapped } from '../terminal/wrap-line.ts';
import { copiesInWords, editionRows } from '../words/edition-in-words.ts';
import { printable } from '../words/text-width.ts';
import { type PartsOptions, placeOf, withPartsOptions } from './part-options.ts';

interface ListOptions extends PartsOptions, TextSettings {
  readonly data?: string[];
  readonly edition?: string;
}

const headingLettersMax = 14;

function partsTable({ parts, losses }: ListedEdition, data: readonly string[]): string {
  const lossesOf = (name: string): readonly string[] =>
    data.map((_, index) => {
      const loss = losses?.[name]?.[index];
      const least = Math.min(...Object.values(losses ?? {}).map((each) => each[index] as number));
      return loss === undefined ? '' : `${loss === least ? '* ' : ''}${loss.toFixed(3)}`;
    });
  const offered = parts.map((part) => [
    part.name,
    `${part.round}`,
    formatCount(part.tokens),
    copiesInWords(part),
    ...lossesOf(part.name),
  ]);
  const others = Object.keys(losses ?? {})
    .filter((name) => parts.every((part) => part.name !== name))
    .map((name) => [name, '', '', name === 'trunk' ? '' : 'not offered', ...lossesOf(name)]);
  const header = [
    'part',
    'round',
    'tokens',
    'copies',
    ...data.map((path) => basename(path).slice(-headingLettersMax)),
  ];
  return formatTable(header, [...offered, ...others.reverse()], ['left', 'right', 'right', 'left']);
}

function print(listed: ListedEdition, { data = [], edition: file }: ListOptions): void {
  printRows(editionRows(listed));
  console.log();
  if (listed.parts.length > 0 || listed.losses) console.log(partsTable(listed, data));
  if (listed.losses) console.log('Loss in bits per byte on a sample of your text; * marks the lowest.');
  if (listed.parts.length === 0)
    sayWrapped('No part is offered yet. Its founder adds one with `murmur part offer`.', 0);
  if (listed.keepersOnline === 0)
    sayWrapped('No other keeper is online: newer offers and withdrawals may be missing.', 0);
  if (file !== undefined) console.log(printable(`wrote ${file}`));
  console.log(`\nOthers can use the model and add parts with this link:\n${listed.link}`);
}

async function list(words: readonly string[], options: ListOptions): Promise<void> {
  const place = placeOf(words, options);
  const data = options.data && settledDataPaths(options.data);
  const line = createTimedLine('asking the keepers');
  const { listParts } = await partOperations();
  const listed = await listParts({
    ...place,
    ...textSettingsOf(options),
    ...(data && { data }),
    file: options.edition,
    threads: Math.max(1, Math.floor(availableParallelism() / 2)),
    onDownload: (what, share) => line.show(`downloading ${what}, ${Math.floor(100 * share)} %`),
    onPart: (name) => line.show(`evaluating ${name}`),
  }).finally(line.close);
  if (options.json) console.log(JSON.stringify(listed));
  else print(listed, options);
}

export function addList(part: Command): void {
  const command = withPartsOptions(part.command('list'))
    .summary('list the offered parts, with their loss on your text')
    .description(
      "List the model's edition: the offered state of each part, and who keeps it. Every offer is verified against " +
        "the certificates of the part's run.",
    )
    .option(
      '-d, --data <path>',
      'download the parts and measure their loss on this text; repeatable',
      collect,
    )
    .option(
      '--edition <file>',
      'also write the edition to a file, which `murmur verify --proof` checks without weights',
    );
  withTextOptions(command)
    .addHelpText(
      'after',
      `
Examples:
  murmur part list murmur1… --data my-text.txt
  murmur part list --edition model.edition`,
    )
    .action(list);
}
