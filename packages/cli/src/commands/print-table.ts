import { formatSchema } from '@murmuration/datasets';
import type { DescribedTable } from '@murmuration/run';
import { printError } from '../print-error.ts';
import { printable } from '../terminal/text-width.ts';
import { counted } from '../words/format.ts';
import { unitsInWords } from '../words/units-in-words.ts';

/** Prints a schema file: all else is a comment, so that the output can be saved, edited and passed as `--schema`. */
export function printTable({ schema, count, classes, unitCount, skipped, refusal }: DescribedTable): void {
  const perClass = classes?.map((each) => `${each.name} (${each.count.toLocaleString('en')})`).join(', ');
  const comments = [
    count !== undefined && `${counted(count, 'row')}${perClass ? `: ${perClass}` : ''}`,
    unitCount && unitsInWords(unitCount),
    skipped && `Skipped ${counted(skipped.count, 'row')}: ${skipped.first}`,
    'All peers see a schema, without its comments. Review categories and scaling before you pass it as --schema.',
  ];
  for (const comment of comments)
    for (const line of comment ? comment.split('\n') : []) console.log(`# ${printable(line)}`);
  console.log(`\n${formatSchema(schema)}`);
  if (refusal !== undefined) printError(`\nA peer would not start. ${printable(refusal)}`);
}
