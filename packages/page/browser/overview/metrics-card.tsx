import type { ViewProps } from '../view-props.ts';
import type { Words } from '../words.ts';

type Status = NonNullable<ViewProps['heard']['picture']['status']>;
type Report = Omit<NonNullable<Status['heldOut']>, 'best'> & { readonly set?: string };
type Classification = NonNullable<Report['classification']>;

/** The newest metrics on the validation split and on each evaluation set. A public dashboard has no status, so none. */
export const reportsIn = (status: Status | undefined): readonly Report[] =>
  [...(status?.heldOut ? [status.heldOut] : []), ...(status?.sets ?? [])].filter(
    ({ classification, regression }) => classification ?? regression,
  );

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
      <thead>
        <tr>
          <th scope="col">{texts.metrics.actual}</th>
          <th scope="col">{texts.metrics.predicted}</th>
          <th scope="col">{texts.metrics.count}</th>
        </tr>
      </thead>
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

function statsOf(
  { classification, regression }: Report,
  words: Words,
): readonly (readonly [string, string])[] {
  const { texts, say, share, decimal, language } = words;
  const { metrics } = texts;
  const defined = (value: number | null): string => (value === null ? '–' : decimal(value));
  const error = (value: number): string => value.toLocaleString(language, { maximumSignificantDigits: 4 });
  if (regression)
    return [
      ['RMSE', error(regression.rmse)],
      ['MAE', error(regression.mae)],
      ['R²', defined(regression.r2)],
    ];
  if (!classification) return [];
  const { accuracy, balancedAccuracy, f1, auc, classes } = classification;
  const positive = classes.length === 2 ? classes[1] : undefined;
  return [
    [metrics.accuracy, share(accuracy)],
    [positive === undefined ? say(metrics.macro, { metric: 'AUC' }) : 'AUC', defined(auc)],
    [metrics.balancedAccuracy, share(balancedAccuracy)],
    [
      positive === undefined ? say(metrics.macro, { metric: 'F1' }) : say(metrics.f1Of, { name: positive }),
      decimal(f1),
    ],
  ];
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
        <dl class="stats">
          {statsOf(report, words).map(([name, value]) => (
            <div key={name}>
              <dt>{name}</dt>
              <dd>
                <strong>{value}</strong>
              </dd>
            </div>
          ))}
        </dl>
        {classification && (
          <div class="errors">
            <Errors classification={classification} words={words} />
          </div>
        )}
      </div>
    </article>
  );
}
