import type { ChatPiece } from '../../src/actions.ts';
import type { ViewProps } from '../view-props.ts';
import { useReport } from './use-report.ts';

/** What the model writes by itself, once the view is open; nothing where it cannot. */
export function Sample(props: ViewProps): preact.JSX.Element | null {
  const { texts, say, number } = props.words;
  const [sample] = useReport<ChatPiece>(props, 'sample');
  if (!sample || sample.round === 0 || sample.text.trim() === '') return null;
  return (
    <figure>
      <figcaption>{say(texts.learning.sample, { round: number(sample.round) })}</figcaption>
      <blockquote class="written" dir="auto">
        {sample.text.trim()}
      </blockquote>
    </figure>
  );
}
