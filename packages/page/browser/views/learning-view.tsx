import { useMemo, useState } from 'preact/hooks';
import { ColumnNames } from '../facts.tsx';
import { ComparisonCard } from '../overview/comparison-card.tsx';
import { lossUnitOf } from '../overview/loss-summary.ts';
import type { ViewProps } from '../view-props.ts';
import { Chart } from './chart.tsx';
import { Evaluations } from './evaluations.tsx';
import { type ChartRow, leadInWords, measuredCurves, rowsOf, trainedCurves } from './learning-curves.ts';
import { Sample } from './sample.tsx';

/** Who is ahead, the best measurement of the common model and the newest one. */
function Standing({ heard, words }: ViewProps): preact.JSX.Element | null {
  const { texts, say, decimal } = words;
  const { heldOut } = heard.curves;
  const unit = heard.picture.run.unit === 'tokens' ? Math.LN2 : 1;
  const newest = heldOut.at(-1);
  const best = heldOut.reduce<typeof newest>((a, b) => (a && a.loss <= b.loss ? a : b), undefined);
  // An observer measures its evaluation sets only.
  if (!newest || !best) return heard.sets?.length === 0 ? <p>{texts.learning.nothing}</p> : null;
  const lead = leadInWords(heard, words);
  return (
    <>
      {lead && (
        <p>
          <strong>{lead}</strong>
        </p>
      )}
      <p>
        {say(texts.learning.best, {
          loss: decimal(best.loss / unit),
          round: best.round,
          newest: decimal(newest.loss / unit),
          last: newest.round,
        })}
      </p>
    </>
  );
}

interface MeasurementsProps extends ViewProps {
  readonly rows: readonly ChartRow[];
}

/** What the chart shows, one value a row. */
function Measurements({ heard, words, rows }: MeasurementsProps): preact.JSX.Element {
  const { texts, time, decimal } = words;
  const { rounds } = heard.curves;
  const times = useMemo(() => new Map(rounds.map(({ round, timeMs }) => [round, timeMs])), [rounds]);
  return (
    <details>
      <summary>{texts.learning.table}</summary>
      <table>
        <ColumnNames
          names={[
            texts.learning.round,
            texts.learning.time,
            texts.learning.measured,
            lossUnitOf(heard.picture.run.unit, words),
          ]}
        />
        <tbody>
          {rows.map(({ name, round, value }) => (
            <tr key={`${round} ${name}`}>
              <th scope="row">{round}</th>
              <td>{times.has(round) ? time(times.get(round) ?? 0) : '–'}</td>
              <td>{name}</td>
              <td>{decimal(value)}</td>
            </tr>
          ))}
        </tbody>
      </table>
    </details>
  );
}

export function LearningView(props: ViewProps): preact.JSX.Element {
  const { heard, words } = props;
  const { texts } = words;
  const { curves, sets, picture } = heard;
  const [isTime, showTime] = useState(false);
  // The model before round 1 has a loss, but no time.
  const rounds = useMemo(
    () => (isTime ? curves.rounds : [{ round: 0, timeMs: 0 }, ...curves.rounds]),
    [curves.rounds, isTime],
  );
  const measured = useMemo(() => measuredCurves(heard, words), [curves.heldOut, sets, words]);
  const trained = useMemo(
    () => trainedCurves(heard, words, measured.length > 1),
    [rounds, words, measured.length],
  );
  const drawn = useMemo(
    () =>
      [...measured, ...trained].map((curve) => ({
        ...curve,
        values: rounds.map(({ round }) => curve.values.get(round) ?? null),
      })),
    [rounds, measured, trained],
  );
  const rows = useMemo(() => rowsOf(measured, trained), [measured, trained]);
  const places = useMemo(
    () => rounds.map(({ round, timeMs }) => (isTime ? timeMs / 1_000 : round)),
    [rounds, isTime],
  );
  return (
    <section aria-label={texts.parts.learning}>
      <Standing {...props} />
      <div class="choice">
        <span>{lossUnitOf(picture.run.unit, words)}</span>
        <button type="button" aria-pressed={!isTime} onClick={() => showTime(false)}>
          {texts.learning.byRound}
        </button>
        <button type="button" aria-pressed={isTime} onClick={() => showTime(true)}>
          {texts.learning.byTime}
        </button>
      </div>
      <Chart places={places} curves={drawn} isTime={isTime} words={words} />
      <Measurements {...props} rows={rows} />
      <ComparisonCard {...props} />
      <Evaluations {...props} />
      {picture.round > 0 && picture.run.unit === 'tokens' && !picture.run.model.isChat && (
        <Sample {...props} />
      )}
    </section>
  );
}
