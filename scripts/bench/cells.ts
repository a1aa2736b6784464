/** The parts of a generated table. What was not measured is a dash. */
export type Figure = number | null | undefined;
export type Figures = Readonly<Record<string, Figure>>;

export const fixed = (value: Figure, digits = 0, unit = ''): string =>
  typeof value === 'number' && Number.isFinite(value)
    ? `${value.toLocaleString('en-US', { minimumFractionDigits: digits, maximumFractionDigits: digits, signDisplay: 'negative' })} ${unit}`.trim()
    : '–';

export const times = (value: Figure, factor: Figure): number =>
  (value ?? Number.NaN) * (factor ?? Number.NaN);

export const outOf = (count: Figure, all: Figure): string =>
  Number.isFinite(count) ? `${fixed(count)} of ${fixed(all)}` : '–';

/** The median and the range. */
export function spread(values: readonly Figure[] = [], digits = 0, unit = ''): string {
  const sorted = values.flatMap((value) => value ?? []).sort((a, b) => a - b);
  const median = (Number(sorted[(sorted.length - 1) >> 1]) + Number(sorted[sorted.length >> 1])) / 2;
  const [least, most] = [fixed(sorted[0], digits), fixed(sorted.at(-1), digits)];
  return `${fixed(median, digits, unit)}${least === most ? '' : ` (${least} to ${most})`}`;
}

export const markdown = (head: readonly string[], rows: readonly (readonly unknown[])[]): string =>
  [head, head.map(() => '---'), ...rows]
    .map((row) => `| ${row.map((cell) => cell ?? '–').join(' | ')} |`)
    .join('\n');

/** A row for each key of the JSON output that was measured. A number gets its digits, and a boolean stays. */
export const byKey = (
  figures: Figures,
  rows: readonly (readonly [key: string, meaning: string, digits?: number])[],
): string =>
  markdown(
    ['Key', 'Meaning', 'Result'],
    rows
      .filter(([key]) => key in figures)
      .map(([key, meaning, digits]) => [
        `\`${key}\``,
        meaning,
        typeof figures[key] === 'number' ? fixed(figures[key], digits) : figures[key],
      ]),
  );
