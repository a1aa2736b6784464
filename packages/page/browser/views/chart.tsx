import { useEffect, useRef, useState } from 'preact/hooks';
import uPlot from 'uplot';
import 'uplot/dist/uPlot.min.css';
import type { Words } from '../words.ts';

export interface Curve {
  readonly name: string;
  /** The CSS variable of its colour. */
  readonly color: string;
  readonly isDashed?: boolean;
  /** A value to compare with: a thin dashed line without points. */
  readonly isLevel?: boolean;
  readonly isFilled?: boolean;
  /** Only its name is there, until somebody switches it on. */
  readonly isHidden?: boolean;
  /** One for each place on the horizontal axis; null where there is none. */
  readonly values: readonly (number | null)[];
}

interface ChartProps {
  /** Rounds, or seconds since 1970. */
  readonly places: readonly number[];
  readonly isTime?: boolean;
  readonly curves: readonly Curve[];
  readonly words: Words;
}

const sizeOf = ({
  clientWidth: width,
  clientHeight: height,
}: HTMLElement): { width: number; height: number } => ({ width, height });

/** Curves of so few points show them. */
const shownPointsMax = 60;
const pointsOf = (values: uPlot.AlignedData[number] | undefined): number =>
  [...(values ?? [])].filter((value) => value !== null).length;

/** Ticks are at whole rounds. */
const roundSteps = [1, 10, 100, 1e3, 1e4, 1e5, 1e6].flatMap((power) => [power, 2 * power, 5 * power]);

const day = 86_400;

/** Writes the times of an axis in the page's language, with the date where another day begins. */
function timesOf(language: string): uPlot.Axis.Values {
  const date = new Intl.DateTimeFormat(language, { day: 'numeric', month: 'short' });
  return (_, splits, __, ___, step) => {
    const clock = new Intl.DateTimeFormat(language, {
      hour: '2-digit',
      minute: '2-digit',
      hourCycle: 'h23',
      ...(step < 60 && { second: '2-digit' }),
    });
    const dates = splits.map((seconds) => date.format(1_000 * seconds));
    return splits.map((seconds, index) => {
      if (step >= day) return dates[index] as string;
      const time = clock.format(1_000 * seconds);
      return dates[index] === dates[index - 1] ? time : `${time}\n${dates[index]}`;
    });
  };
}

interface LegendProps extends ChartProps {
  /** For each series of the chart the place that somebody points at, or the nearest one with a value. */
  readonly pointed: readonly (number | null | undefined)[];
  isShown(curve: Curve): boolean;
  onSwitch(curve: Curve): void;
}

/** Switches curves on and off, and tells the values that somebody points at. */
function Legend({ places, isTime, curves, words, pointed, isShown, onSwitch }: LegendProps) {
  const placeName = words.texts.learning[isTime ? 'time' : 'round'];
  const placeOf = (index: number): string =>
    isTime ? words.time(1_000 * (places[index] ?? 0)) : words.number(places[index] ?? 0);
  const [at] = pointed;
  return (
    <div class="legend">
      {curves.map((curve, index) => {
        const nearest = pointed[index + 1];
        const value = typeof nearest === 'number' ? curve.values[nearest] : undefined;
        return (
          <button
            key={curve.name}
            type="button"
            aria-pressed={isShown(curve)}
            onClick={() => onSwitch(curve)}
          >
            <i
              style={{
                borderTop: `3px ${curve.isDashed || curve.isLevel ? 'dashed' : 'solid'} var(${curve.color})`,
              }}
            />
            <span>
              {curve.name}
              {typeof value === 'number' && isShown(curve) && (
                <>
                  {' '}
                  <b>{words.decimal(value)}</b>
                  {placeOf(nearest as number) !== placeOf(at as number) &&
                    ` (${placeName} ${placeOf(nearest as number)})`}
                </>
              )}
            </span>
          </button>
        );
      })}
      <p class="quiet">{typeof at === 'number' ? `${placeName} ${placeOf(at)}` : '\u00a0'}</p>
    </div>
  );
}

/** Draws curves, and again when the window or the colours change. */
export function Chart(props: ChartProps): preact.JSX.Element {
  const { places, isTime = false, curves, words } = props;
  const place = useRef<HTMLDivElement>(null);
  const chart = useRef<uPlot>(null);
  const data = [places, ...curves.map(({ values }) => values)] as unknown as uPlot.AlignedData;
  const newest = useRef(data);
  newest.current = data;
  const names = curves.map(({ name }) => name).join('\n');
  const [pointed, point] = useState<LegendProps['pointed']>([]);
  /** Names of curves that are not as they were at first. */
  const [switched, change] = useState<ReadonlySet<string>>(new Set());
  const isShown = ({ name, isHidden = false }: Curve): boolean => isHidden === switched.has(name);

  // Values come by setData, which costs much less than another chart.
  useEffect(() => {
    const element = place.current;
    if (!element) return;
    const dark = matchMedia('(prefers-color-scheme: dark)');
    const draw = (): void => {
      const style = getComputedStyle(element);
      const ink = style.getPropertyValue('--quiet');
      const axis = {
        stroke: ink,
        font: `12px ${style.fontFamily}`,
        grid: { stroke: style.getPropertyValue('--line'), width: 1 },
        ticks: { show: false },
      };
      const decimal = new Intl.NumberFormat(words.language, { maximumFractionDigits: 3 });
      const rounds: uPlot.Axis.Values = (_, splits) => splits.map((round) => words.number(round));
      chart.current?.destroy();
      chart.current = new uPlot(
        {
          ...sizeOf(element),
          scales: { x: { time: isTime } },
          legend: { show: false },
          // Not each round is measured: then the nearest one tells.
          cursor: { hover: { skip: [undefined, null] } },
          hooks: { setCursor: [({ cursor }) => point([...(cursor.idxs ?? [])])] },
          axes: [
            {
              ...axis,
              size: isTime ? 50 : 30,
              ...(isTime ? { values: timesOf(words.language) } : { values: rounds, incrs: roundSteps }),
            },
            { ...axis, size: 48, values: (_, values) => values.map((value) => decimal.format(value)) },
          ],
          series: [
            {},
            ...curves.map(
              (curve): uPlot.Series => ({
                stroke: style.getPropertyValue(curve.color),
                width: curve.isLevel ? 1.5 : 2.5,
                show: isShown(curve),
                ...((curve.isDashed || curve.isLevel) && { dash: [8, 5] }),
                ...(curve.isFilled && { fill: `${style.getPropertyValue(curve.color)}22` }),
                spanGaps: true,
                points: {
                  show: ({ data }, index) => !curve.isLevel && pointsOf(data[index]) <= shownPointsMax,
                  size: 7,
                  fill: style.getPropertyValue(curve.color),
                },
              }),
            ),
          ],
        },
        newest.current,
        element,
      );
    };
    const observer = new ResizeObserver(() => chart.current?.setSize(sizeOf(element)));
    draw();
    observer.observe(element);
    dark.addEventListener('change', draw);
    return () => {
      observer.disconnect();
      dark.removeEventListener('change', draw);
      chart.current?.destroy();
      chart.current = null;
    };
  }, [isTime, names, words, switched]);

  useEffect(() => chart.current?.setData(newest.current), [places, curves]);
  return (
    <>
      <div class="chart" ref={place} aria-hidden="true" />
      <Legend
        {...props}
        pointed={pointed}
        isShown={isShown}
        onSwitch={({ name }) =>
          change(
            new Set(switched.has(name) ? [...switched].filter((one) => one !== name) : [...switched, name]),
          )
        }
      />
    </>
  );
}
