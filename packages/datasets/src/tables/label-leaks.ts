/** Target leakage: columns that nearly give the label away, and are probably not known when a prediction is wanted. */
import { classNamesOf, createPermutation, type SettingsOf } from '@murmuration/base';
import type { Patients } from '@murmuration/documents';
import { judgedValuesMin, leakingShare, profiledCells, publishedPatientsMin } from '../defaults.ts';
import { isNamedAs } from './column-names.ts';
import { momentsOf } from './distribution.ts';
import type { Encoding } from './encodings.ts';

/** In random order, and one of each patient: any constant of a patient would predict that patient's other rows. */
function sampledRows(rows: number, patients: Patients | undefined): readonly number[] {
  if (rows === 0) return [];
  const permute = createPermutation(rows, 'leaks');
  const sample = Array.from({ length: Math.min(rows, profiledCells) }, (_, index) => permute(index));
  return [...new Map(sample.map((row) => [patients?.marks[row] ?? row, row])).values()];
}

/**
 * Returns a function that tests whether rows with neighboring values have nearly the same target, after Chatterjee's
 * rank correlation (2021). It needs no model, and treats numbers, categories and missing values alike.
 */
function leakTest(targets: readonly number[], areClasses: boolean): (values: readonly number[]) => boolean {
  const { length } = targets;
  const sizes = Array.from(Map.groupBy(targets, Number).values(), (group) => group.length);
  if (length < judgedValuesMin || length - Math.max(...sizes) < publishedPatientsMin) return () => false;
  const rankOf = new Map(targets.toSorted((one, other) => one - other).map((value, rank) => [value, rank]));
  const ranks = targets.map((value) => rankOf.get(value) as number);
  const byChance = areClasses
    ? 1 - sizes.reduce((sum, size) => sum + (size / length) ** 2, 0)
    : 2 * momentsOf(ranks).deviation ** 2;
  return (values) => {
    const keys = values.map((value) => (Number.isNaN(value) ? Number.MAX_VALUE : value));
    const order = [...keys.keys()].sort((one, other) => (keys[one] as number) - (keys[other] as number));
    const steps = order
      .slice(1)
      .map((row, at) => (ranks[row] as number) - (ranks[order[at] as number] as number));
    // Even a copy of the label changes once between two classes.
    return areClasses
      ? steps.filter(Boolean).length - (sizes.length - 1) <
          (1 - leakingShare.classes) * byChance * (length - sizes.length)
      : steps.reduce((sum, step) => sum + step ** 2, 0) < (1 - leakingShare.numbers) * byChance * length;
  };
}

/** `encodings` are the label's, and then the columns'. */
export function leakWarnings(
  schema: SettingsOf<'table'>,
  [label, ...encodings]: readonly Encoding[],
  rows: number,
  patients: Patients | undefined,
): readonly string[] {
  const sample = sampledRows(rows, patients);
  const valuesOf = ({ values }: Partial<Encoding> = {}): readonly number[] =>
    sample.map((row) => values?.get(row) ?? 0);
  const areClasses = classNamesOf(schema) !== undefined;
  const leaks = leakTest(valuesOf(label), areClasses);
  const isEvent = isNamedAs(schema.label.name, 'event');
  return schema.columns.flatMap(({ name, type }, index) => {
    const values = valuesOf(encodings[index]);
    const isFollowUp =
      areClasses &&
      type === 'number' &&
      (isNamedAs(name, 'followUp') || (isEvent && isNamedAs(name, 'time')));
    const problem =
      (leaks(values.map((value) => Number(Number.isNaN(value)))) &&
        'nearly gives the label away by where it is missing') ||
      (leaks(values) && 'nearly gives the label away') ||
      (isFollowUp && 'looks like follow-up time, which the outcome ends, and so may give the label away');
    const alternative =
      isFollowUp && !schema.survival
        ? ` If it is the time to the event or to censoring, keep it and use murmur train --duration ${JSON.stringify(name)}.`
        : '';
    return problem
      ? `Column ${JSON.stringify(name)} ${problem} (target leakage). Unless it is known at the time of prediction, create the run with a --schema that omits it.${alternative}`
      : [];
  });
}
