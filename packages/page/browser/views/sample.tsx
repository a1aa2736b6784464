import { useEffect, useState } from 'preact/hooks';
import type { ViewProps } from '../view-props.ts';

interface Written {
  readonly text: string;
  readonly round: number;
}

/** What the model writes by itself, once the view is open; nothing where it cannot. */
export function Sample({ heard, words, connection }: ViewProps): preact.JSX.Element | null {
  const { texts, say, number } = words;
  const [sample, show] = useState<Written>();
  const hasLearned = heard.picture.round > 0;
  useEffect(() => {
    if (hasLearned) connection.act<Written>('sample', {}).then(show, () => undefined);
  }, [connection, hasLearned]);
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
