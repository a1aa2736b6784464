import type { PictureClass, SamplesReport, UnitsReport } from '@murmuration/datasets';
import { counted } from '@murmuration/system/command';
import { speechPrivacyParts } from './speech-in-words.ts';

/** A word whose plural ends in a plain s, unlike `family` or `patient_id`. */
const regularNoun = /^[a-z]{2,}[^\W\dA-Z_hsxyz]$/;

const longNumbers =
  'Identifiers of 16 to 20 digits are compared by their first 15, because spreadsheets and floating-point columns ' +
  'round the rest. If this count differs from yours, export them as text with a letter in front.';

/** `812 records of 200 patients; the largest has 31`, and any caveat on another line. */
export function unitsInWords({ unit, records, units, largest, hasLongNumbers }: UnitsReport): string {
  const all = regularNoun.test(unit) ? counted(units, unit) : `${counted(units, 'unit')} (${unit})`;
  const count = `${counted(records, 'record')} of ${all}; the largest has ${largest.toLocaleString('en')}`;
  return hasLongNumbers ? `${count}\n${longNumbers}` : count;
}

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
