/** The owner's side of a review for speech: clips to hear beside their text, and those that are skipped. */
import type { StartReview } from '@murmuration/run';
import { English, Path } from './controls.tsx';
import { shortened } from './reviewed-files.tsx';
import { useSession } from './session.ts';
import type { StepProps } from './step.tsx';

const skippedShownMax = 100;

export function Clips({
  review,
  form: { data },
}: Pick<StepProps, 'form'> & { readonly review: StartReview }): preact.JSX.Element {
  const {
    texts: { speech, review: texts },
    words: { say, number, duration },
  } = useSession();
  const { documents, files, audioSeconds = 0, passages } = review;
  return (
    <article>
      <div class="title">
        <h3>{speech.clips}</h3>
        <span class="quiet">
          {say(texts.counts, { read: number(documents), skipped: number(files.length) })} ·{' '}
          {duration(audioSeconds)}
        </span>
      </div>
      <p class="quiet">{speech.clipsHow}</p>
      {passages.map(({ path, text, audio }, at) => (
        <figure key={at}>
          <blockquote dir="auto">{text}</blockquote>
          {/* biome-ignore lint/a11y/useMediaCaption: the transcript stands above it */}
          <audio controls src={audio} aria-label={text} />
          <figcaption class="quiet">
            <Path path={shortened(path, data)} />
          </figcaption>
        </figure>
      ))}
      {files.slice(0, skippedShownMax).map(({ path, reason = '' }) => (
        <p key={path}>
          <span class="badge">{texts.skipped}</span> <Path path={shortened(path, data)} />{' '}
          <English text={reason} />
        </p>
      ))}
    </article>
  );
}

export function SpeechTerms(): preact.JSX.Element {
  const { speech, choices } = useSession().texts;
  return (
    <article>
      <h3>{choices.title}</h3>
      <p>{speech.learns}</p>
      <p class="finding notice">{speech.reveals}</p>
    </article>
  );
}
