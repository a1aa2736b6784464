import { useMemo } from 'preact/hooks';
import type { ViewProps } from '../view-props.ts';
import { Chart, type Curve } from '../views/chart.tsx';
import type { Words } from '../words.ts';
import { type LossSummary, lossNames, lossUnitOf } from './loss-summary.ts';

function curvesOf({ set, values, start }: LossSummary, { texts, say, decimal }: Words): readonly Curve[] {
  const name = set === undefined ? texts.learning.heldOut : say(texts.learning.onSet, { set });
  const shared = { name, color: '--accent', isFilled: true, values };
  if (start === undefined) return [shared];
  const before = say(texts.now.start, { loss: decimal(start) });
  return [shared, { name: before, color: '--quiet', isLevel: true, values: values.map(() => start) }];
}

/** The validation loss by round, beside that of the model before training. */
export function LossCard({
  heard,
  words,
  loss,
}: ViewProps & { readonly loss: LossSummary | undefined }): preact.JSX.Element {
  const { texts } = words;
  const curves = useMemo(() => loss && curvesOf(loss, words), [loss, words]);
  return (
    <article class="loss">
      <div class="title">
        <h2>{lossNames(loss, words).title}</h2>
        <span class="quiet">{lossUnitOf(heard.picture.run.unit, words)}</span>
      </div>
      {loss && curves ? (
        <Chart places={loss.rounds} curves={curves} words={words} />
      ) : (
        <p class="quiet">{heard.picture.status?.trains ? texts.learning.nothing : texts.now.noValidation}</p>
      )}
    </article>
  );
}

/** For a dashboard without validation data: the losses that peers report in the ledger. */
export function TrainingLossCard({ heard, words }: ViewProps): preact.JSX.Element | null {
  const { learning } = words.texts;
  const { rounds } = heard.curves;
  const isText = heard.picture.run.unit === 'tokens';
  const { places, curves } = useMemo(() => {
    const reported = rounds.filter(({ meanLoss }) => meanLoss !== undefined);
    const values = reported.map(({ meanLoss = 0 }) => meanLoss / (isText ? Math.LN2 : 1));
    return {
      places: reported.map(({ round }) => round),
      curves: [{ name: learning.reported, color: '--accent', isFilled: true, values }],
    };
  }, [rounds, isText, learning]);
  if (places.length === 0) return null;
  return (
    <article class="loss">
      <div class="title">
        <h2>{learning.training}</h2>
        <span class="quiet">{lossUnitOf(heard.picture.run.unit, words)}</span>
      </div>
      <Chart places={places} curves={curves} words={words} />
    </article>
  );
}
