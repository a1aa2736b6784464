import { commandLine, formatCount } from '@murmuration/system/command';
import { formatTable } from '../terminal/table.ts';
import { languageName, partsStory } from './defaults.ts';
import type { PartsDemoResult } from './parts-demo.ts';

export function describePartsResult(result: PartsDemoResult): string {
  const { edition, languages, chosen, isRecovered, isWithdrawalExact, stores } = result;
  const { whole, path } = edition.sizes;
  const lossOf = (part: string, index: number): string => edition.losses?.[part]?.[index]?.toFixed(2) ?? '';
  const rows = languages.map((language, index) => [
    languageName(language),
    ...languages.map((part) => lossOf(part, index)),
    chosen[index] ?? '',
  ]);
  const [killed, withdrawn] = [partsStory.killed, partsStory.withdrawn].map(languageName);
  return [
    "Bits per byte on the newcomer's text, with each part, and the part that",
    '`chat` chooses for one sentence:',
    '',
    formatTable(['text', ...languages, 'chosen'], rows),
    '',
    `The model has ${formatCount(whole.parameters)} parameters, ${(whole.parameters / path.parameters).toFixed(1)} times what one peer holds.`,
    `The killed ${killed} peer's part ${isRecovered ? 'came from the keeper' : 'was lost'}.`,
    `The withdrawal of ${withdrawn} ${isWithdrawalExact ? 'left all other weights the same to the bit' : 'did not have the expected effect'}.`,
    '',
    'Next:',
    `  ${commandLine(['generate', '--store', stores.newcomer, '--prompt', 'Vous pouvez'])}`,
    `  ${commandLine(['page', '--store', stores.peer])}`,
  ].join('\n');
}
