import { useEffect, useState } from 'preact/hooks';
import type { ComparisonState } from '../../src/actions.ts';
import { asWord, CommandHint, Failure } from '../facts.tsx';
import type { ViewProps } from '../view-props.ts';

const pollMs = 1_000;
const models = ['base', 'alone', 'shared', 'personal'] as const;

interface ResultProps extends Pick<ViewProps, 'words'> {
  readonly result: NonNullable<ComparisonState['result']>;
}

function Result({ result, words: { texts, say, number, decimal } }: ResultProps): preact.JSX.Element {
  const { unit, losses, verdict, gain, margin, samples, round, caveat } = result;
  const { comparison: own } = texts;
  const shown = (loss: number): string => decimal(unit === 'tokens' ? loss / Math.LN2 : loss);
  const highest = Math.max(...Object.values(losses));
  const gap = `${shown(Math.abs(gain))} ± ${shown(margin)}`;
  return (
    <>
      <p>
        <strong>{own.verdicts[verdict]}</strong>{' '}
        {gain !== 0 && say(gain > 0 ? own.lower : own.higher, { gap: `\u2066${gap}\u2069` })}
      </p>
      <table class="bars">
        <caption class="quiet">
          {unit === 'tokens' ? texts.learning.bitsPerByte : texts.learning.loss}.{' '}
          {say(own.measured, { round: number(round), count: number(samples) })}
        </caption>
        <tbody>
          {models.map((model) => (
            <tr key={model} class={model}>
              <th scope="row">{own.models[model]}</th>
              <td>{shown(losses[model])}</td>
              <td aria-hidden="true">
                <span style={{ inlineSize: `${(100 * losses[model]) / highest}%` }} />
              </td>
            </tr>
          ))}
        </tbody>
      </table>
      {caveat && <p class="quiet">{own.unprotected}</p>}
    </>
  );
}

/** Whether joining paid off. A public dashboard cannot compare, and neither can a peer without a validation split. */
export function ComparisonCard({ heard, words, connection }: ViewProps): preact.JSX.Element | null {
  const { texts } = words;
  const { does, status, store = '' } = heard.picture;
  const canCompare = does.includes('compare') && status?.heldOut !== undefined && !status.volunteer;
  const [state, show] = useState<ComparisonState>({});
  const { progress, result, problem } = state;
  const ask = (asked: object): Promise<void> =>
    connection.act<ComparisonState>('compare', asked).then(show, ({ message }) => show({ problem: message }));
  useEffect(() => void (canCompare && ask({})), [canCompare]);
  useEffect(() => {
    const timer = progress && setTimeout(() => void ask({}), pollMs);
    return () => clearTimeout(timer);
  }, [state]);
  if (!canCompare) return null;
  const activity = progress && texts.comparison.activities[progress.kind];
  return (
    <article class="comparison">
      <h2>{texts.comparison.title}</h2>
      <div aria-live="polite">
        {result ? <Result result={result} words={words} /> : <p>{activity ?? texts.comparison.how}</p>}
        {problem && <Failure message={problem} words={words} />}
      </div>
      {progress && <progress aria-label={activity} value={progress.share} />}
      <button type="button" onClick={() => void ask(progress ? { stop: true } : { start: true })}>
        {progress ? texts.chat.stop : texts.comparison.start}
      </button>
      <CommandHint text={`murmur compare --store ${asWord(store)}`} words={words} />
    </article>
  );
}
