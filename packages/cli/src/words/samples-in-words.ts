import type { SamplesReport } from '@murmuration/datasets';
import { unitsInWords } from './units-in-words.ts';

const classesShown = 10;

function rowsInWords({ count, classes }: SamplesReport): string {
  const all = count.toLocaleString('en');
  if (!classes) return `read ${all} samples`;
  const shown = classes.slice(0, classesShown).map((one) => `${one.number} ${one.name} (${one.count})`);
  const more = classes.length > shown.length ? `, and ${classes.length - shown.length} more` : '';
  return `read ${all} images, by class: ${shown.join(', ')}${more}`;
}

/** What a peer that starts tells of its arrays or pictures: for these also which class has which number. */
export const samplesInWords = (report: SamplesReport): string =>
  [rowsInWords(report), ...(report.unitCount ? [unitsInWords(report.unitCount)] : [])].join('\n');
