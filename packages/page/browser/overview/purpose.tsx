import type { ViewProps } from '../view-props.ts';

/** What the run is for, on a public dashboard. */
export function Purpose({ heard, words: { texts } }: ViewProps): preact.JSX.Element | null {
  const { profile, about } = heard.picture;
  if (!profile) return null;
  return (
    <>
      <p>{texts.purpose[profile.task]}</p>
      {about && (
        <figure class="about">
          <figcaption class="quiet">{texts.purpose.organizers}</figcaption>
          <blockquote class="written" dir="auto">
            {about}
          </blockquote>
        </figure>
      )}
    </>
  );
}
