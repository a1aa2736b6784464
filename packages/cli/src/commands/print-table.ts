import { formatSchema } from '@murmuration/datasets';
import type { DescribedTable } from '@murmuration/run';
import { counted } from '@murmuration/system/command';
import { printError } from '../print-error.ts';
import { formatTable } from '../terminal/table.ts';
import { remarksInWords, unitsInWords } from '../words/samples-in-words.ts';
import { printable } from '../words/text-width.ts';

const short = (value: number): string => String(Number(value.toPrecision(6)));
const percent = (share: number): string =>
  share > 0 && share < 0.001 ? '<0.1 %' : `${(100 * share).toFixed(1)} %`;

const summaryTable = (summaries: NonNullable<DescribedTable['summaries']>): string =>
  formatTable(
    ['column', 'median', 'range', 'missing', 'clipped'],
    summaries.map(({ name, missingShare, numbers }) => [
      printable(name),
      numbers ? short(numbers.median) : '',
      numbers ? `${short(numbers.min)} to ${short(numbers.max)}` : '',
      percent(missingShare),
      numbers ? percent(numbers.clippedShare) : '',
    ]),
  );

/** Prints a schema file: all else is a comment, so that the output can be saved, edited and passed as `--schema`. */
export function printTable(table: DescribedTable): void {
  const { schema, count, classes, unitCount, skipped, refusal, summaries, patients, warnings = [] } = table;
  const perClass = classes?.map((each) => `${each.name} (${each.count.toLocaleString('en')})`).join(', ');
  const comments = [
    count !== undefined && `${counted(count, 'row')}${perClass ? `: ${perClass}` : ''}`,
    unitCount && unitsInWords(unitCount),
    skipped && `Skipped ${counted(skipped.count, 'row')}: ${skipped.first}`,
    summaries && `\n${summaryTable(summaries)}\n`,
    ...(patients ? remarksInWords({ patients }) : []),
    'All peers see a schema, without its comments. Review categories and scaling before you pass it as --schema.',
    summaries &&
      'The ranges above are values of single patients. Delete them before you send this file to anyone.',
  ];
  for (const comment of comments)
    for (const line of comment ? comment.split('\n') : []) console.log(`# ${printable(line)}`.trimEnd());
  console.log(`\n${formatSchema(schema)}`);
  // Not into the saved file: warnings must be seen, and they quote rare values.
  for (const warning of remarksInWords({ warnings })) printError(`\n${printable(warning)}`);
  if (refusal !== undefined) printError(`\nA peer would not start. ${printable(refusal)}`);
}
