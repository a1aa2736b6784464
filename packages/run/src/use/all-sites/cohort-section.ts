import type { Cohort } from '@murmuration/secure';
import { countsInWords, suppressed, suppressionNote } from '../eval/cohort-table.ts';
import { summarizedPatientsMin } from '../eval/defaults.ts';
import { indent, rounded, type Section, whole } from './section.ts';

type Column = Cohort['columns'][number];

function numberCells({ mean, std, quartiles }: NonNullable<Column['numbers']>): readonly string[] {
  const [lower, median, upper] = quartiles?.map((value) => rounded(value, 8)) ?? [];
  return [
    `${rounded(mean)} (${rounded(std, 3)})`,
    quartiles ? `${median} (${lower} to ${upper})` : 'out of range',
  ];
}

export function cohortSection({ rows, patients, columns }: Cohort): Section {
  const rowsPerPatient = rows / patients;
  function rowsOf({ name, missing, categories, numbers }: Column): readonly (readonly string[])[] {
    const known = categories?.map(({ count }) => count) ?? [rows - missing];
    const [missingCell = '', ...cells] = countsInWords([missing, ...known], rowsPerPatient);
    const areEnough = rows - missing >= summarizedPatientsMin * rowsPerPatient;
    const summary =
      numbers && !categories ? (areEnough ? numberCells(numbers) : [suppressed, suppressed]) : ['', ''];
    return [
      [name, ...summary, missingCell],
      ...(categories ?? []).map((each, at) => [indent + each.name, cells[at] ?? '', '', '']),
    ];
  }
  const clipped = columns.flatMap(({ name, numbers }) =>
    numbers?.clipped
      ? `${name}, ${countsInWords([numbers.clipped, rows - numbers.clipped], rowsPerPatient)[0]}`
      : [],
  );
  return {
    title: `Cohort: ${whole(rows)} rows${patients < rows ? ` of ${whole(patients)} patients` : ''}`,
    cautions:
      clipped.length > 0
        ? [
            `Rows with clipped values: ${clipped.join('; ')}. They lie far outside the schema's range, and change means and coefficients. Check the units.`,
          ]
        : [],
    table: [['Column', 'Mean (SD), or rows', 'Median (quartiles)', 'Missing'], ...columns.flatMap(rowsOf)],
    notes: [
      'Training and validation rows together. Quartiles are rounded to the bins of a histogram. A patient of two sites counts twice.',
      suppressionNote,
    ],
  };
}
