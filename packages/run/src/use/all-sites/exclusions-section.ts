import { type Cohort, sumOver } from '@murmuration/secure';
import { whole } from '../metrics-in-words.ts';
import type { AllSitesResults } from './results.ts';
import { indent, isSmall, type Section, sentences } from './section.ts';

export function exclusionsSection(
  { exclusions, patientColumn, hasUndeclaredPatients }: AllSitesResults,
  { rows, patients }: Cohort,
  rowsMin: number,
): Section {
  const title = `Cohort: ${patients < rows ? `${whole(rows)} rows of ` : ''}${whole(patients)} patients`;
  if (!exclusions)
    return {
      title,
      notes: sentences(
        'This run did not sum its exclusions.',
        patients < rows && 'A site may have guessed which column identifies its patients.',
      ),
    };
  const reasons = Object.entries({
    'excluded: no outcome': exclusions.missingLabel,
    'excluded: no follow-up time': exclusions.missingDuration,
    'excluded: invalid row': exclusions.invalid,
    'excluded: incomplete': exclusions.incomplete,
  }).filter(([, count]) => count > 0);
  const shown = reasons.filter(([, count]) => !isSmall(count, rowsMin));
  const total = whole(rows + sumOver(shown, ([, count]) => count));
  return {
    title,
    cautions: sentences(
      hasUndeclaredPatients &&
        'An undeclared identifier repeats at some site, whose log names it. If it identifies patients, this count is too high and the intervals are too narrow: declare it as “patient” in the schema.',
      exclusions.incomplete > 0 &&
        `Incomplete rows lack ${exclusions.incompleteColumns.join(' or ')}. All analyses exclude them: they are so few that results with and without them would reveal their values.`,
    ),
    table: [
      ['Flow', 'Rows'],
      ["In the sites' files", shown.length < reasons.length ? `over ${total}` : total],
      ...reasons.map(([reason, count]) => [
        indent + reason,
        isSmall(count, rowsMin) ? `under ${Math.ceil(rowsMin)}` : whole(count),
      ]),
      ['Analyzed', whole(rows)],
    ],
    notes: [
      patientColumn === undefined
        ? 'Each row counts as a patient.'
        : `Patients are counted by the column “${patientColumn}”.`,
      'A patient of two sites counts twice.',
    ],
  };
}
