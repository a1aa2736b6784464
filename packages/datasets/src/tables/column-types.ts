/** What a column is, by its name and values: a number, a category, or something that a model must not read. */
import {
  isNeutralClass,
  missingCodesOf,
  namesInWords,
  type TableColumn,
  type TableLabel,
  tableClip,
} from '@murmuration/base';
import { unsavedFormula } from '@murmuration/documents';
import { inferredCategoriesMax, numericClassesMax, publishedPatientsMin } from '../defaults.ts';
import { boundOf } from './cells.ts';
import { isIdentifierName, isIndexName, isNamedAs } from './column-names.ts';
import type { ColumnProfile, ProfiledCell, ProfiledValue } from './column-profile.ts';
import { momentsOf, quantileOf, suspectedCodesIn, withoutOutliers } from './distribution.ts';
import { withEventSecond } from './event-class.ts';
import { looksLikeIdentifiers } from './patients.ts';

const fewPatients = `fewer than ${publishedPatientsMin} patients`;

const sortedValuesOf = (cells: readonly ProfiledCell[]): readonly number[] =>
  cells.map(({ value }) => value).sort((one, other) => one - other);

interface Quantity {
  readonly scaling: { center: number; scale: number; missing?: number[] };
  readonly isSkewed: boolean;
}

/** Mean and standard deviation without codes and outliers, rounded to the deviation's first digit. Absent for few patients. */
function quantityOf({ sample, patientsMin }: ColumnProfile): Quantity | undefined {
  const areOfFewPatients = (cells: readonly ProfiledCell[]): boolean =>
    new Set(cells.map(({ patient }) => patient)).size < patientsMin;
  const all = sample.filter(({ value }) => Number.isFinite(value));
  const codes = suspectedCodesIn(sortedValuesOf(all.filter(({ cell }) => boundOf(cell) === undefined)));
  const missing = codes
    .filter((code) => !areOfFewPatients(all.filter(({ value }) => value === code)))
    .slice(0, 16);
  const cells = all.filter(({ value }) => !codes.includes(value));
  if (areOfFewPatients(cells)) return undefined;
  const sorted = sortedValuesOf(cells);
  const median = quantileOf(sorted, 0.5);
  // The deviation would disclose the values of the few who differ.
  const isFlat = areOfFewPatients(cells.filter(({ value }) => value !== median));
  const values = isFlat ? [median] : withoutOutliers(sorted, patientsMin - 1);
  const { mean, deviation, skewness } = momentsOf(values);
  const tail = Math.max(quantileOf(values, 0.995) - mean, mean - quantileOf(values, 0.005));
  const scale = Number((Math.max(deviation, tail / tableClip) || Math.abs(mean) || 1).toPrecision(1));
  const step = 10 ** Math.floor(Math.log10(scale));
  const center = Number((Math.round(mean / step) * step).toPrecision(12)) || 0;
  return { scaling: { center, scale, ...(missing.length > 0 && { missing }) }, isSkewed: skewness > 1 };
}

/** By the column's name, or by ICD-9's `V45.81` and `038.9`. */
const hasCodes = (name: string, profile: ColumnProfile): boolean =>
  (isNamedAs(name, 'code') && profile.shareOf(/^\D?\d{3}|^\D\d\d/) > 0.5) ||
  (profile.shareOf(/^(V\d\d|E\d{3})(\.\d\d?)?$|^0\d\d\.\d\d?$/) > 0 &&
    profile.shareOf(/^[EV]?\d{2,3}(\.\d\d?)?$/) > 0.9);

/** Measurements may have a few remarks, such as `not done`. `<50` and `≥50`, or `0`, `1` and `2+`, are categories. */
function isNumeric({ sample, numbers }: ColumnProfile, values: readonly ProfiledValue[]): boolean {
  const cells = sample.filter(({ cell }) => cell !== 'None');
  if (cells.every(({ cell }) => /^(true|false)$/i.test(String(cell)))) return false;
  const words = new Set(cells.filter(({ value }) => Number.isNaN(value)).map(({ cell }) => cell));
  const areMost = numbers.length >= 0.9 * cells.length;
  if (new Set(numbers).size > 10) return areMost || words.size <= 3;
  return areMost && values.every(({ name, isRare }) => isRare || !(words.has(name) || boundOf(name)));
}

const date =
  /^(\d{4}[-/.]\d\d?[-/.]\d\d?|\d\d?[-/.]\d\d?[-/.]\d{2,4}|\d\d?[- ]?\p{L}{3,9}\.?[- ]?\d{2,4}|\p{L}{3,9}\.? \d\d?, \d{4})($|[T ,])|^\d{4}-\d\d$|^\d\d?:\d\d|^(19|20)\d\d(0[1-9]|1[0-2])[0-3]\d$/u;

/** Integers that hardly repeat, and count up or have one length, as measurements do not. */
function areSerialNumbers(numbers: readonly number[]): boolean {
  if (numbers.length < 10 || !numbers.every(Number.isInteger)) return false;
  const lengths = new Set(numbers.map((value) => String(value).length));
  const [length = 0] = lengths;
  if (lengths.size === 1 && length >= 9) return true;
  if (new Set(numbers).size < numbers.length) return false;
  const rises = numbers.every((value, index) => index === 0 || value > (numbers[index - 1] as number));
  const isDense = Math.max(...numbers) - Math.min(...numbers) < 2 * numbers.length;
  return isDense || (lengths.size === 1 && length >= (rises ? 4 : 7));
}

/** Why a column with many different texts is no category. */
function reasonOfMany(profile: ColumnProfile, repeats: boolean): string {
  if (profile.shareOf(/^(\S+\s+){5}|^.{80}/s) > 0.2) return 'free text';
  if (profile.shareOf(/^[\d.,]+ ?[\p{L}°][\p{L}/²]*$/u) > 0.8) return 'numbers with units; remove the units';
  if (repeats) return `more than ${inferredCategoriesMax} different values`;
  return profile.shareOf(/\s/) > 0.5 ? 'free text' : 'its values hardly repeat';
}

const rowsOf = (values: readonly ProfiledValue[]): number => values.reduce((sum, { rows }) => sum + rows, 0);

/** The column, or why it is left out. */
export function columnOf(name: string, profile: ColumnProfile): TableColumn | string {
  const isCoded = hasCodes(name, profile);
  const [values, cells] = [profile.values(isCoded), profile.sample.map(({ cell }) => cell)];
  const [{ numbers }, count] = [profile, rowsOf(values)];
  const isNumber = !isCoded && isNumeric(profile, values);
  // Nitric oxide, or a cardiac index.
  const isMeasured =
    isNumber && name !== '' && (!numbers.every(Number.isInteger) || (name === 'NO' && values.length < count));
  if (isIndexName(name) && !isMeasured) return 'row number';
  const isFlag = profile.shareOf(/^([01]|yes|no|true|false)$/i) === 1;
  if (isIdentifierName(name) && !isFlag) return 'identifier';
  if (count === 0) return 'empty';
  if (cells.filter((cell) => cell === unsavedFormula).length > cells.length / 2)
    return 'formulas without saved values; open the workbook in a spreadsheet program and save it';
  if (profile.shareOf(date) > 0.8 || (isNumber && values.length > 2 && isNamedAs(name, 'date')))
    return 'date';
  // A checkbox has one value or none.
  if (values.length === 1 && count === profile.rows) return 'constant';
  if ((values.length > 20 && looksLikeIdentifiers(name, cells)) || (isNumber && areSerialNumbers(numbers)))
    return 'identifier';
  if (isNumber) {
    const quantity = quantityOf(profile);
    return quantity ? { name, type: 'number', ...quantity.scaling } : `values of ${fewPatients}`;
  }
  if (values.length > 20 && profile.shareOf(/^[\d.,]+ ?[/x×] ?[\d.,]+$/) > 0.8)
    return 'two numbers in a cell; split it into two columns';
  const categories = values.filter(({ isRare }) => !isRare).map((value) => value.name);
  if (categories.some(({ length }) => length > 256)) return 'free text';
  const repeats = values.length <= count / 2 || count <= 20;
  if (!repeats || !profile.hasAllValues || categories.length > inferredCategoriesMax)
    return reasonOfMany(profile, repeats);
  return categories.length > 0 ? { name, type: 'category', categories } : `each value has ${fewPatients}`;
}

/** Whether a few integers are counts and not numbered classes: by their name, or since the high ones thin out. */
function areCounts(name: string, values: readonly ProfiledValue[]): boolean {
  if (isNamedAs(name, 'class')) return false;
  if (isNamedAs(name, 'count')) return true;
  const most = Math.max(...values.map(({ rows }) => rows));
  return (
    values.length >= 5 &&
    rowsOf(values.slice(-2)) < most / 2 &&
    (values.length > 7 || values.some(({ isRare }) => isRare))
  );
}

export interface LabelOptions {
  /** With it, a class of fewer than five patients is reported and not refused. */
  readonly onRareClass?: (warning: string) => void;
  /** A few different numbers are classes, even if they look like counts. */
  readonly needsClasses?: boolean;
}

/** The label, or why the column cannot be one. */
export function labelOf(
  name: string,
  profile: ColumnProfile,
  { onRareClass, needsClasses }: LabelOptions,
): TableLabel | string {
  const isCoded = hasCodes(name, profile);
  const values = profile.values(isCoded);
  const [{ length }, count] = [values, rowsOf(values)];
  if (length < 2) return count === 0 ? 'is empty' : 'has only one value';
  const rare = values.filter(({ isRare }) => isRare).map((value) => value.name);
  const areIntegers = profile.numbers.every(Number.isInteger);
  const isCount = areIntegers && areCounts(name, values);
  const areFew = length <= Math.min(count / 2, areIntegers ? numericClassesMax : 10);
  const isSparse = length > 5 && rare.length > 0 && !isNamedAs(name, 'class');
  const isQuantity = !areFew || (!needsClasses && (isCount || isSparse));
  if (!isCoded && isNumeric(profile, values) && length > 2 && isQuantity) {
    const quantity = quantityOf(profile);
    if (!quantity) return `has values of ${fewPatients}`;
    const { scaling, isSkewed } = quantity;
    const codes = missingCodesOf(scaling, 2);
    const [min = 0] = profile.lowest.filter((value) => !codes.includes(value));
    const isBounded = isSkewed || (areIntegers && (min <= 1 || isNamedAs(name, 'count')));
    return { name, ...scaling, ...(min >= 0 && isBounded && { nonnegative: true }) };
  }
  if (length > inferredCategoriesMax || (count > 20 && length > count / 2))
    return 'has too many different values for classes, and they are not numbers';
  return classesOf(name, values, onRareClass);
}

/** The label with these values as its classes, or why they cannot be published. */
export function classesOf(
  name: string,
  values: readonly ProfiledValue[],
  onRareClass: LabelOptions['onRareClass'],
): Extract<TableLabel, { classes: unknown }> | string {
  const named = values
    .filter((value) => value.isRare && !isNeutralClass(value.name))
    .map((value) => value.name);
  if (named.length > 0) {
    const problem = `has ${fewPatients} with ${namesInWords(named)}`;
    if (!onRareClass)
      return `${problem}, and all peers would see that value (--map-class LABEL=rare-1 withholds it, and LABEL=CLASS merges classes)`;
    onRareClass(
      `Column ${JSON.stringify(name)} ${problem}. Class names go to all peers and into exports, which would reveal that this table has such a patient. ` +
        'To train, withhold the name with --map-class LABEL=rare-1, or declare it with --classes.',
    );
  }
  return { name, classes: withEventSecond(values.map((value) => value.name)) };
}
