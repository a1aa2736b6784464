import type { DescribedTexts } from '@murmuration/run';
import type { Turn } from '@murmuration/tokenizer';
import { sayWrapped } from '../terminal/wrap-line.ts';
import { printable } from '../words/text-width.ts';

const sayIndented = (text: string): void => sayWrapped(`  ${printable(text.replace(/\s+/g, ' '))}`);

export function printTurns(turns: readonly Turn[]): void {
  console.log();
  for (const { role, content } of turns) sayIndented(`${role}: ${content}`);
}

/** Titles are printed where they change. */
export function printPassages({
  passages = [],
  unlisted = [],
}: Pick<DescribedTexts, 'passages' | 'unlisted'>): void {
  for (const [path, ofFile] of Map.groupBy(passages, ({ path }) => path)) {
    sayWrapped(`\nPassages of ${printable(path)}:`, 2);
    let before = '';
    for (const passage of ofFile) {
      if ('turns' in passage) {
        printTurns(passage.turns);
        continue;
      }
      const titles = `[${passage.titles.join(' › ')}]`;
      if (titles !== before) sayIndented(titles);
      before = titles;
      sayIndented(`- ${passage.question ? `${passage.question} → ` : ''}${passage.text}`);
    }
  }
  if (unlisted.length > 0) console.log('\nBeyond the size limit of study material, and not listed in full:');
  for (const path of unlisted) sayIndented(path);
}
