import type { Figure } from './cells.ts';

export interface Panel {
  readonly title: string;
  readonly bars: readonly { readonly label: string; readonly value: Figure; readonly isOurs: boolean }[];
  format(value: number): string;
}

const [width, left, barMax, line] = [560, 130, 350, 26];
/** Both have a contrast of at least 4 on white and on near-black, so the chart needs no theme. */
const [gray, blue] = ['#737b85', '#2f7ae5'];

/** An SVG of horizontal bars from zero, with a scale for each panel. What was not measured is left out. */
export function barChart(title: string, panels: readonly Panel[]): string {
  const rows = panels.flatMap(({ title, bars, format }) => {
    const most = Math.max(...bars.map(({ value }) => value ?? 0)) || 1;
    const drawn = bars.flatMap(({ label, value, isOurs }) => {
      if (typeof value !== 'number') return [];
      const length = Math.round((barMax * value) / most);
      return (
        `<text x="${left - 8}" text-anchor="end">${label}</text>` +
        `<rect x="${left}" y="-15" width="${length}" height="20" fill="${isOurs ? blue : gray}"/>` +
        `<text x="${left + length + 8}">${format(value)}</text>`
      );
    });
    return drawn.length > 0 ? [`<text font-weight="bold">${title}</text>`, ...drawn, ''] : [];
  });
  const height = line * rows.length;
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" role="img" width="${width}" height="${height}" viewBox="0 0 ${width} ${height}" font-family="sans-serif" font-size="15" fill="${gray}">`,
    `<title>${title}</title>`,
    ...rows.flatMap((row, at) => (row ? `<g transform="translate(4 ${line * (at + 1)})">${row}</g>` : [])),
    '</svg>\n',
  ].join('\n');
}
