import { type DescribedMetric, describeMetrics, drawCurve, metricKindOf } from '@murmuration/base/metrics';
import { h } from 'preact';
import { ColumnNames } from '../facts.tsx';
import type { ViewProps } from '../view-props.ts';
import type { Words } from '../words.ts';
import { type Stat, Stats } from './stats.tsx';

type Status = NonNullable<ViewProps['heard']['picture']['status']>;
type Report = Omit<NonNullable<Status['heldOut']>, 'best'> & { readonly set?: string };
type Classification = NonNullable<Report['classification']>;

/** The newest metrics on the validation split and on each evaluation set. A public dashboard has no status, so none. */
export const reportsIn = (status: Status | undefined): readonly Report[] =>
  [...(status?.heldOut ? [status.heldOut] : []), ...(status?.sets ?? [])].filter(metricKindOf);

interface TableProps {
  readonly classification: Classification;
  readonly words: Words;
}

/** A cell's shade is its share of the row, so that rare classes show as clearly as common ones. */
function Matrix({ classification, words: { texts, number, share } }: TableProps): preact.JSX.Element {
  const { classes, confusion, precision, recall, support } = classification;
  const ratio = (value: number | null | undefined): string =>
    typeof value === 'number' ? share(value) : '–';
  return (
    <table class={classes.length > 4 ? 'matrix dense' : 'matrix'}>
      <caption>{texts.metrics.matrix}</caption>
      <thead>
        <tr>
          <td />
          {classes.map((name) => (
            <th key={name} scope="col" title={name}>
              <bdi>{name}</bdi>
            </th>
          ))}
          <th scope="col">{texts.metrics.recall}</th>
        </tr>
      </thead>
      <tbody>
        {confusion?.map((counts, actual) => (
          <tr key={classes[actual]}>
            <th scope="row" title={classes[actual]}>
              <bdi>{classes[actual]}</bdi>
            </th>
            {counts.map((count, predicted) => (
              <td
                key={classes[predicted]}
                class={actual === predicted ? 'right' : 'wrong'}
                style={{ '--share': count / (support[actual] || 1) }}
              >
                {number(count)}
              </td>
            ))}
            <td class="quiet">{ratio(recall[actual])}</td>
          </tr>
        ))}
      </tbody>
      <tfoot>
        <tr class="quiet">
          <th scope="row">{texts.metrics.precision}</th>
          {classes.map((name, index) => (
            <td key={name}>{ratio(precision[index])}</td>
          ))}
        </tr>
      </tfoot>
    </table>
  );
}

function TopConfusions({ classification, words: { texts, number } }: TableProps): preact.JSX.Element | null {
  if (classification.topConfusions.length === 0) return null;
  return (
    <table>
      <caption>{texts.metrics.errors}</caption>
      <ColumnNames names={[texts.metrics.actual, texts.metrics.predicted, texts.metrics.count]} />
      <tbody>
        {classification.topConfusions.map(({ actual, predicted, count }) => (
          <tr key={JSON.stringify([actual, predicted])}>
            <td>
              <bdi>{actual}</bdi>
            </td>
            <td>
              <bdi>{predicted}</bdi>
            </td>
            <td>{number(count)}</td>
          </tr>
        ))}
      </tbody>
    </table>
  );
}

/** A metric without a translation keeps its English label. */
function statOf(metric: DescribedMetric, words: Words): Stat {
  const { texts, say, share, decimal, language } = words;
  const { label, value, interval, positiveClass, average } = metric;
  const quantity = (each: number): string => each.toLocaleString(language, { maximumSignificantDigits: 4 });
  const format = { share, decimal, quantity }[metric.format];
  const name = (texts.metrics.labels as Readonly<Record<string, string>>)[label] ?? label;
  const averaged = average ? say(texts.metrics.macro, { metric: name }) : name;
  return {
    name: positiveClass === undefined ? averaged : say(texts.metrics.f1Of, { name: positiveClass }),
    value: value === null ? '–' : format(value),
    detail: interval && say(texts.metrics.interval, { low: format(interval[0]), high: format(interval[1]) }),
  };
}

/** The metrics of a classifier or a regression on one set of samples. */
export function MetricsCard({
  report,
  words,
}: {
  readonly report: Report;
  readonly words: Words;
}): preact.JSX.Element {
  const { texts, say, number } = words;
  const { set, round, samples = 0, classification } = report;
  const { metrics, curves } = describeMetrics(report);
  const Errors = classification?.confusion ? Matrix : TopConfusions;
  return (
    <article class="metrics">
      <div class="title">
        <h2>{set === undefined ? texts.metrics.title : say(texts.metrics.onSet, { set })}</h2>
        <span class="quiet">
          {say(texts.metrics.after, { round: number(round), samples: number(samples) })}
        </span>
      </div>
      <div class="figures">
        <Stats stats={metrics.map((metric) => statOf(metric, words))} />
        {curves.map((curve) =>
          drawCurve<preact.ComponentChild>(h, curve, texts.metrics.curves[curve.kind], words.language),
        )}
        {classification && (
          <div class="errors">
            <Errors classification={classification} words={words} />
          </div>
        )}
      </div>
    </article>
  );
}
