import type { PictureClass, SamplesReport } from '@murmuration/datasets';
import { speechPrivacyParts } from './speech-in-words.ts';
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
    ? `${name === String(number) ? '' : `${number} `}${name} (${count})`
    : `${number} ${mappedTo} (${count} labeled ${name})`;

function rowsInWords({ count, classes, truncated, isTable, isSpeech }: SamplesReport): string {
  const all = count.toLocaleString('en');
  if (isSpeech) return `read ${all} clips: ${speechPrivacyParts.join('; ')}`;
  if (truncated?.count)
    return `read ${all} samples, ${truncated.count.toLocaleString('en')} of them truncated at ${truncated.context} tokens`;
  if (!classes) return `read ${all} samples`;
  const shown = classes.slice(0, classesShown).map(classInWords);
  const more = classes.length > shown.length ? `, and ${classes.length - shown.length} more` : '';
  return `read ${all} ${isTable ? 'rows' : 'images'}, by class: ${shown.join(', ')}${more}`;
}

export const splitInWords = ({ column, count }: NonNullable<SamplesReport['patients']>): string =>
  `by patient (${count.toLocaleString('en')} in the column ${JSON.stringify(column)})`;

/** How a table is split, and its warnings. */
export const remarksInWords = ({
  patients,
  warnings = [],
}: Pick<SamplesReport, 'patients' | 'warnings'>): readonly string[] => [
  ...(patients ? [`The validation split is ${splitInWords(patients)}.`] : []),
  ...warnings.map((warning) => `Warning: ${warning}`),
];

/** What a peer that starts tells of its arrays or pictures: for these also which class has which number. */
export const samplesInWords = (report: SamplesReport): string =>
  [
    rowsInWords(report),
    ...(report.unitCount ? [unitsInWords(report.unitCount)] : []),
    ...remarksInWords(report),
  ].join('\n');
