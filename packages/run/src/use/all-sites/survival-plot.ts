/** Curves with confidence bands and numbers at risk. Dashes tell the groups apart in print. */
import type { Interval } from '@murmuration/base/metrics';
import { h, type Markup } from '../eval/html.ts';

type Point = Readonly<Record<'time' | 'estimate' | 'atRisk' | 'events', number>> & {
  readonly interval?: Interval;
};

export interface Series {
  readonly name: string;
  readonly rows: number;
  readonly points: readonly Point[];
}

/** Okabe and Ito's, which suit color blindness. */
const colors = ['#0072b2', '#d55e00', '#009e73', '#cc79a7', '#000000', '#e69f00', '#56b4e9', '#777777'];
const dashes = ['none', '7 4', '2 3', '9 3 2 3'];
const [left, top, width, height, line] = [165, 10, 450, 230, 17];
const [labelWidth, nameLengthMax] = [36, 17];

/** All curves begin at `start`. */
export function survivalPlot(
  series: readonly Series[],
  start: number,
  axes: Readonly<Record<'x' | 'y', string>>,
): Markup {
  const all = series.flatMap(({ points }) => points);
  const times = [...new Set(all.map(({ time }) => time))].sort((one, other) => one - other);
  const reach = Math.max(
    ...all
      .flatMap(({ estimate, interval = [] }) => [estimate, ...interval])
      .map((value) => Math.abs(value - start)),
  );
  const range = [0.05, 0.1, 0.25, 0.5].find((each) => reach <= each) ?? 1;
  const low = start * (1 - range);
  const xOf = (time: number): number => Math.round(left + (width * time) / (times.at(-1) as number));
  const yOf = (value: number): number => Math.round(4 * (top + height * (1 - (value - low) / range))) / 4;
  const labeled = [0];
  for (const time of times) if (xOf(time) - xOf(labeled.at(-1) as number) >= labelWidth) labeled.push(time);
  const text = (x: number, y: number, content: string | number, anchor = 'middle'): Markup =>
    h('text', { x, y, 'text-anchor': anchor }, String(content));
  const rule = (d: string): Markup => h('path', { d, stroke: 'var(--line)' });
  const belowAxis = (lines: number): number => top + height + lines * line;

  function drawn({ name, rows, points: later }: Series, at: number): readonly Markup[] {
    const points = [{ time: 0, estimate: start, atRisk: rows, events: 0 }, ...later];
    const along = (bound?: 0 | 1): readonly string[] =>
      points.map(
        ({ time, estimate, interval }) =>
          `${xOf(time)} ${yOf((bound === undefined ? undefined : interval?.[bound]) ?? estimate)}`,
      );
    const [color = '', dash = '', y] = [colors[at], dashes[at % dashes.length], belowAxis(4 + at)];
    const letters = [...name];
    return [
      h('path', { d: `M${[...along(0), ...along(1).toReversed()].join('L')}`, fill: color, opacity: 0.13 }),
      h('path', {
        d: `M0 ${y - 4}h26M${along().join('L')}`,
        fill: 'none',
        stroke: color,
        'stroke-width': 1.75,
        'stroke-dasharray': dash,
      }),
      ...later.map(({ time, estimate }) =>
        h('circle', { cx: xOf(time), cy: yOf(estimate), r: 2.5, fill: color }),
      ),
      text(
        32,
        y,
        letters.length > nameLengthMax ? `${letters.slice(0, nameLengthMax - 1).join('')}…` : name,
        'start',
      ),
      ...labeled.map((time) =>
        text(xOf(time), y, points.find((point) => point.time === time)?.atRisk ?? '–'),
      ),
    ];
  }

  return h(
    'svg',
    {
      class: 'wide',
      viewBox: `0 0 640 ${belowAxis(3.5 + series.length)}`,
      role: 'img',
      'aria-label': axes.y,
      fill: 'currentColor',
      'font-size': 11,
    },
    ...[0, 1, 2, 3, 4, 5]
      .map((tick) => low + (range * tick) / 5)
      .flatMap((value) => [
        rule(`M${left} ${yOf(value)}h${width}`),
        text(left - 8, yOf(value) + 4, `${Math.round(100 * value)} %`, 'end'),
      ]),
    ...labeled.flatMap((time) => [
      rule(`M${xOf(time)} ${top}v${height}`),
      text(xOf(time), belowAxis(1), time),
    ]),
    h('g', { transform: `translate(${left - 55} ${top + height / 2}) rotate(-90)` }, text(0, 0, axes.y)),
    text(left + width / 2, belowAxis(2), axes.x),
    text(0, belowAxis(3), 'Number at risk', 'start'),
    ...series.flatMap(drawn),
  );
}
