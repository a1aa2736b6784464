import type { PictureClass, SamplesReport } from '@murmuration/datasets';
import { unitsInWords } from './units-in-words.ts';

const classesShown = 10;

/** A run's classes with their indices. */
export const classesInWords = (names: readonly string[]): string =>
  names
    .slice(0, classesShown)
    .map((name, index) => `${index} ${name}`)
    .join(', ') + (names.length > classesShown ? `, and ${names.length - classesShown} more` : '');

const classInWords = ({ number, name, count, mappedTo }: PictureClass): string =>
  mappedTo === undefined
    ? `${number} ${name} (${count})`
    : `${number} ${mappedTo} (${count} labeled ${name})`;

function rowsInWords({ count, classes, truncated, isTable }: SamplesReport): string {
  const all = count.toLocaleString('en');
  if (truncated?.count)
    return `read ${all} samples, ${truncated.count.toLocaleString('en')} of them truncated at ${truncated.context} tokens`;
  if (!classes) return `read ${all} samples`;
  const shown = classes.slice(0, classesShown).map(classInWords);
  const more = classes.length > shown.length ? `, and ${classes.length - shown.length} more` : '';
  return `read ${all} ${isTable ? 'rows' : 'images'}, by class: ${shown.join(', ')}${more}`;
}

/** What a peer that starts tells of its arrays or pictures: for these also which class has which number. */
export const samplesInWords = (report: SamplesReport): string =>
  [rowsInWords(report), ...(report.unitCount ? [unitsInWords(report.unitCount)] : [])].join('\n');
